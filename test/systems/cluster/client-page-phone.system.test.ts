import { expect, onTestFinished, test } from 'vitest'
import { hasBrowser } from '../../cli/support/browser.ts'
import { openPage } from '../../support/browser-session.ts'
import { running, setUpFolder } from './support/running.ts'

test.skipIf(!hasBrowser)('the Raft page fits a phone, and typed text is not grey', { timeout: 120_000 }, async () => {
  const folder = await setUpFolder(3)
  for (const server of ['n1', 'n2']) running(['node', 'raft-kv', server, '--directory', folder])
  const client = running(['client', 'raft-kv', '--directory', folder, '--http', '0'])
  // A killed client leaves its folder behind.
  onTestFinished(async () => {
    client.signal('SIGTERM')
    await client.closed
  })
  const [url] = await client.says(/http:\/\/127\.0\.0\.1:\d+\//)
  const page = await openPage(url!)
  await page.resize(390, 800)
  const rows = () => page.evaluate("document.getElementById('servers').textContent")
  await expect.poll(rows, { timeout: 60_000 }).toMatch(/leader.*does not answer/)
  const fits = (selector: string) =>
    page.evaluate(`document.querySelector('${selector}').getBoundingClientRect().right <= innerWidth`)
  expect(await fits('table')).toBe(true)

  await page.evaluate("for (const cell of document.querySelectorAll('td')) cell.textContent = '1234567890'")
  expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true)
  const colourOf = (selector: string) => page.evaluate(`getComputedStyle(document.querySelector('${selector}')).color`)
  expect(await colourOf('#key')).toBe(await colourOf('h1'))
})

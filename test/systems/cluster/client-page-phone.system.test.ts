import { expect, onTestFinished, test } from 'vitest'
import { hasBrowser } from '../../cli/support/browser.ts'
import { type BrowserPage, openPage } from '../../support/browser-session.ts'
import { running, setUpFolder } from './support/running.ts'

/** Opens the page of a cluster of three servers, of which only these run. */
async function pageOf(servers: readonly string[], ...options: readonly string[]) {
  const folder = await setUpFolder(3)
  for (const server of servers) running(['node', 'raft-kv', server, '--directory', folder])
  const client = running(['client', 'raft-kv', '--directory', folder, '--http', '0', ...options])
  // A killed client leaves its folder behind.
  onTestFinished(async () => {
    client.signal('SIGTERM')
    await client.closed
  })
  const [url] = await client.says(/http:\/\/127\.0\.0\.1:\d+\//)
  return { page: await openPage(url!), client }
}

async function shows(page: BrowserPage, selector: string, words: RegExp): Promise<void> {
  const text = () => page.evaluate(`document.querySelector('${selector}')?.textContent`)
  await expect.poll(text, { timeout: 60_000 }).toMatch(words)
}

test.skipIf(!hasBrowser)('the Raft page fits a phone, and says what requests did', { timeout: 120_000 }, async () => {
  const { page } = await pageOf(['n1', 'n2'])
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

  await page.type('#value', 'a petrel')
  await page.click('#set')
  await shows(page, '#asked li', /^set "" "a petrel"not sent: enter a key first$/)
  await page.click('#get')
  await shows(page, '#asked li', /^get ""there is nothing$/)
  await page.type('#key', 'bird')
  await page.click('#delete')
  await shows(page, '#asked li', /^delete birdthere was nothing to delete$/)
  await page.click('#set')
  await shows(page, '#asked li', /^set bird "a petrel"ok$/)
  await page.click('#delete')
  await shows(page, '#asked li', /^delete birdok$/)
})

test.skipIf(!hasBrowser)('the Raft page explains a missing quorum and stale roles', { timeout: 120_000 }, async () => {
  const { page, client } = await pageOf([], '--timeout', '300ms')
  await shows(page, '#state', /not a quorum/)
  await page.type('#key', 'bird')
  await page.click('#set')
  await shows(page, '#asked output', /^not done: no leader with a quorum answered in time$/)
  client.signal('SIGTERM')
  await shows(page, '#state', /^This page's own server does not answer/)
  expect(await page.evaluate("document.getElementById('servers').textContent")).toBe('n1unknownn2unknownn3unknown')
})

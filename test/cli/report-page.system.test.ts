import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { openPage, type BrowserPage } from '../support/browser-session.ts'
import { hasBrowser } from './support/browser.ts'
import { petrel, type Outcome } from './support/petrel.ts'

/** A value that attempts HTML injection. */
const HOSTILE = '</script><img src=x onerror=alert(1)>'

const folder = mkdtempSync(join(tmpdir(), 'petrel-page-'))
const path = join(folder, 'page.html')
afterAll(() => rmSync(folder, { recursive: true, force: true }))
let run: Outcome
beforeAll(() => {
  petrel(folder, ['init'])
  const source = join(folder, 'simulation', 'register.ts')
  writeFileSync(
    source,
    readFileSync(source, 'utf8').replace('`${index}-', () => `\`\${index}${HOSTILE}-`),
  )
  const order = ['run', 'register', '--bug', 'skips-sync', '--operations', '20', '--bail', '--no-shrink']
  run = petrel(folder, [...order, '--html', 'page.html'])
}, 120_000)

test('the page is self-contained', () => {
  expect(run).toMatchObject({ status: 1, stderr: expect.stringContaining('page.html: open it in a browser') })
  const html = readFileSync(path, 'utf8')
  expect(html).not.toMatch(/<(?:link|img|iframe)\b|\bimport\b *[('"]|https?:/)
  expect(html.match(/<\/script>/g)).toHaveLength(2)
  expect(html).toContain("default-src 'none'")
})

/** Opens the page and waits until it has rendered. */
async function open(hash = ''): Promise<BrowserPage> {
  const page = await openPage(`${pathToFileURL(path).href}${hash}`)
  await page.evaluate(`new Promise((resolve) => {
    const look = () => document.querySelector('html[data-ready] .line') ? resolve(true) : setTimeout(look, 20)
    look()
  })`)
  return page
}

const text = (page: BrowserPage, selector: string) => page.evaluate(`document.querySelector('${selector}').textContent`)
const cursor = (page: BrowserPage) => page.evaluate('Number(/ev=(\\d+)/.exec(location.hash)[1])')

describe.skipIf(!hasBrowser)('the HTML report', { timeout: 120_000 }, () => {
  test('shows the cause without scrolling and escapes user text', async () => {
    const page = await open()
    expect(await text(page, '#verdict')).toBe('FAIL')
    expect(await text(page, '#conflict')).toContain(HOSTILE)
    const inSight = `[...document.querySelectorAll('.line.violated, #conflict .card, #because, #states td')].every((part) => {
      const { top, bottom } = part.getBoundingClientRect()
      return top >= 0 && top < innerHeight && bottom > 0
    })`
    expect(await page.evaluate(inSight)).toBe(true)
    expect(await page.evaluate("document.querySelectorAll('.line.violated').length")).toBe(1)
    expect(await page.evaluate('document.images.length')).toBe(0)
    expect(page.problems).toEqual([])
    expect(page.requested).toEqual([expect.stringMatching(/^file:/)])
  })

  test('can be used with the keyboard alone', async () => {
    const page = await open()
    const end = Number(await cursor(page))
    await page.press('1')
    const first = Number(await cursor(page))
    expect(first).toBeLessThan(end)
    expect(await text(page, '#said')).toContain('T1')
    await page.press('j')
    expect(await cursor(page)).toBeGreaterThan(first)
    await page.press('k')
    expect(await cursor(page)).toBe(first)
    await page.press('v')
    expect(await cursor(page)).toBe(end)
    await page.press('u')
    expect(await cursor(page)).toBeLessThan(end)
    await page.press('a')
    expect(await page.evaluate("document.getElementById('all').getAttribute('aria-pressed')")).toBe('true')
    await page.press('/')
    await page.type('#search', 'kind:crash')
    await page.press('Enter')
    await page.press('Escape')
    expect(await text(page, '#said')).toContain('crashes')
    expect(await page.evaluate('document.activeElement.id')).toBe('events')
    await page.press('?')
    expect(await page.evaluate("document.getElementById('help').open")).toBe(true)
    expect(page.problems).toEqual([])
  })

  test('restores its view from the URL', async () => {
    const page = await open('#ev=5&hide=c2&all=1&q=node%3An1')
    expect(await cursor(page)).toBe(5)
    expect(await text(page, '#heads')).not.toContain('c2')
    expect(await text(page, '#matches')).toMatch(/^[\d,]+ found$/)
    await page.click('.head')
    expect(await page.evaluate('location.hash')).toContain('hide=')
    expect(page.problems).toEqual([])
  })

  test('renders only the visible rows', async () => {
    const page = await open('#all=1')
    const all = Number(await page.evaluate("Number(document.querySelector('.line').getAttribute('aria-setsize'))"))
    expect(all).toBeGreaterThan(100)
    expect(await page.evaluate("document.querySelectorAll('.line').length")).toBeLessThan(80)
  })
})

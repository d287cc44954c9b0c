import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { beforeAll, describe, expect, test } from 'vitest'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { simulate } from '../../runner/vitest/simulate.ts'
import { hasBrowser } from '../cli/support/browser.ts'
import { type BrowserPage, openPage } from '../support/browser-session.ts'
import { hasFirefox, newFirefoxPage } from '../support/firefox.ts'
import { sharedFolder } from '../support/temp-folder.ts'
import { failingRaft, htmlOf, idleNodes, ordersScenario, passingRaft } from './support/pages.ts'

const folder = sharedFolder()
const urlOf = (name: string): string => pathToFileURL(join(folder, `${name}.html`)).href
const save = (name: string, html: string): void => writeFileSync(join(folder, `${name}.html`), html)

beforeAll(async () => {
  save('failing', await failingRaft())
  save('passing', await passingRaft())
  const scenario = ordersScenario()
  const { failures } = await simulate(scenario, { seed: 2, runs: 50 }, 'test')
  save('orders', await outsidePromises(() => htmlOf(scenario, failures[0]!.shrunk!.plan)))
}, 120_000)

async function open(name: string, hash = ''): Promise<BrowserPage> {
  const page = await openPage(urlOf(name) + hash)
  await page.click('html[data-ready] h1')
  return page
}

/** Evaluates an expression after the page has drawn what was pending. */
function drawn(page: BrowserPage, expression: string): Promise<unknown> {
  const frame = 'new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))'
  return page.evaluate(`${frame}.then(() => ${expression})`)
}

async function texts(page: BrowserPage, selector: string): Promise<readonly string[]> {
  return (await drawn(page, `[...document.querySelectorAll('${selector}')].map((one) => one.textContent)`)) as string[]
}

async function text(page: BrowserPage, selector: string): Promise<string> {
  return (await texts(page, selector)).join('\n')
}

async function boxOf(
  page: BrowserPage,
  selector: string,
): Promise<Record<'top' | 'bottom' | 'right' | 'width' | 'height', number>> {
  return (await drawn(page, `document.querySelector('${selector}').getBoundingClientRect().toJSON()`)) as never
}

const SELECTED = '.line[aria-selected=true]'

describe.skipIf(!hasBrowser)('the HTML report', { timeout: 120_000 }, () => {
  test('compares whole states, and shows the end of a long list', async () => {
    const log = (length: number, changed = -1) =>
      Array.from({ length }, (_, index) => ({ index, isOdd: index === changed }))
    const same = { long: log(500), bytes: Uint8Array.of(1), typed: 1, order: new Set([1, 2]) }
    const first = { ...same, longer: log(501), inside: log(500, 200), bytes: Uint8Array.of(2), typed: '1' }
    const second = { ...same, longer: log(500), inside: log(500), order: new Set([2, 1]) }
    save('states', idleNodes([first, second, second]))
    const page = await open('states')
    expect(await texts(page, '.part > .fields h2')).toEqual([
      'typed n1 ≠ n2 = n3',
      'bytes n1 ≠ n2 = n3 (shown in part)',
      'inside n1 ≠ n2 = n3 (shown in part)',
      'longer n1 ≠ n2 = n3 (shown in part)',
    ])
    expect(await text(page, '.rest > summary')).toBe('2 identical fields')
    expect(await text(page, '.value pre')).toMatch(/… \d+ earlier[^]*index: 500/)
    expect(await text(page, '.value .note')).toContain('This value is cut')
  })

  test('names the nodes that it does not compare', async () => {
    const page = await open('passing', '#hide=n2')
    expect(await text(page, '#states')).toContain('Hidden, and not compared: n2')
    await page.click('#faults button')
    await page.press('j')
    expect(await text(page, '#states')).toContain('Down: n1')
  })

  test('lists the faults of a passing run with the times at which they began', async () => {
    const page = await open('passing')
    const [began, never] = (await texts(page, '#faults .card')).filter((card) => card.includes('kill'))
    expect(began).toMatch(/^\d\.\d{3}139 ms after note 1 of "became leader"/)
    expect(never).toMatch(/^never.*"no such note"/)
    await page.click('#faults button')
    expect(await text(page, `${SELECTED} .time`)).toBe(began!.slice(0, 5))
  })

  test('draws the operations of all clients in the strip', async () => {
    const page = await open('passing')
    await page.evaluate(`window.labels = []
      document.getElementById('lanes').getContext('2d').fillText = (words, x, y) => labels.push({ words, y })`)
    await page.press('k')
    const { height } = await boxOf(page, '#lanes')
    const labels = (await page.evaluate('labels')) as { words: string; y: number }[]
    const lanes = new Set(labels.filter(({ y }) => y < height - 5).map(({ words }) => words))
    const clients = [...lanes].filter((name) => /^c\d/.test(name))
    const others = [...lanes].flatMap((name) => /^(\d+) others$/.exec(name)?.[1] ?? [])
    expect(clients.length + Number(others[0])).toBeGreaterThanOrEqual(8)
  })

  test('leads with the cause, and links and marks its events', async () => {
    const page = await open('failing')
    expect(await text(page, '#cause')).toMatch(/^T1 took effect twice: .*\w\.$/)
    expect((await boxOf(page, '#cause')).bottom).toBeLessThan((await boxOf(page, '#conflict')).top)
    const cited = (await texts(page, '#cause .link')).at(-1)!
    await page.click('#cause .link:last-of-type')
    expect(await text(page, SELECTED)).toMatch(new RegExp(`${cited}\\b.*⇐ cause$`))
    for (const query of [cited, cited.slice(1)]) {
      await page.click('#conflict .link')
      await page.type('#search', query)
      await page.press('Enter')
      expect(await text(page, '#matches')).toMatch(/^[1-9]/)
      expect(await text(page, '#card h2')).toContain(`${cited} `)
    }
  })

  test('highlights the selected event even if the list would leave it out', async () => {
    const page = await open('failing', '#ev=2')
    expect(await text(page, SELECTED)).toMatch(/#2 .*\(not in the causal chain\)$/)
    await page.evaluate("location.hash = '#all=1&without=timer&q=kind:timer'")
    await page.click('#types-title:has-text("1 hidden")')
    await page.click('#search')
    await page.press('Enter')
    const [number] = (await text(page, '#card h2')).split(' ')
    expect(await text(page, SELECTED)).toMatch(new RegExp(`${number} timer.*\\(hidden by a filter\\)$`))
  })

  test('has the values of async nodes that the terminal has', async () => {
    const page = await open('orders')
    expect(await text(page, '.step .result')).toMatch(/shop = \["(v\d+)"\][^]*shop = \["\1","\1"\]/)
    expect(await text(page, '#because')).toContain('All messages that show')
    expect(await text(page, '#sections')).toMatch(/Actions.*customer order\(/)
    await page.press('?')
    expect(await page.evaluate("document.getElementById('help').innerText")).toContain('Next or previous step')
    await page.press('Escape')
    await page.type('#filter', 'no such step')
    expect(await text(page, '#details')).toBe('')
    await page.click('#faults button')
    expect(await text(page, '.step.fault[aria-current=true]')).toContain('is lost')
    await page.click('#show-events')
    await page.press('v')
    expect(await text(page, '#states')).toMatch(/\["(v\d+)","\1"\]/)
    expect(page.problems).toEqual([])
  })

  test('closes its menus, and follows the arrow keys after a click on a card', async () => {
    const page = await open('failing')
    const openMenus = () => drawn(page, "[...document.querySelectorAll('.menu[open]')].map(({ id }) => id)")
    await page.click('#save summary')
    expect(await openMenus()).toEqual(['save'])
    await page.press('Escape')
    expect(await openMenus()).toEqual([])
    await page.click('#nodes summary')
    await page.click('#types summary')
    await page.click('#types-list input')
    expect(await openMenus()).toEqual(['types'])
    await page.click('h1')
    expect(await openMenus()).toEqual([])
    await page.click('#faults button')
    const before = await text(page, '#card h2')
    await page.press('ArrowDown')
    expect(await text(page, '#card h2')).not.toBe(before)
  })

  test.each(['failing', 'passing', 'orders'])('fits a window that is resized: %s', async (name) => {
    const page = await open(name)
    for (const width of [1280, 1000, 1920, 560, 390]) {
      await page.resize(width, 800)
      expect(await drawn(page, 'document.documentElement.scrollWidth')).toBeLessThanOrEqual(width)
      expect((await boxOf(page, 'h1')).height).toBeLessThan(80)
      if (name === 'orders') continue
      expect((await boxOf(page, '#lanes')).width).toBeGreaterThan(width - 20)
      const overflows = "[...document.querySelectorAll('.fields')].some((one) => one.scrollWidth > one.clientWidth)"
      expect(await drawn(page, overflows)).toBe(false)
    }
    expect(page.problems).toEqual([])
  })
})

test.skipIf(!hasFirefox)('the HTML report draws and responds in Firefox', { timeout: 180_000 }, async () => {
  const page = await newFirefoxPage()
  const textOf = (id: string) => page.evaluate(`document.getElementById('${id}').textContent`)
  const errors: string[] = []
  page.on('pageerror', (error) => errors.push(String(error)))
  await page.goto(urlOf('failing'))
  await page.waitForSelector('.line.violated')
  expect(await textOf('verdict')).toBe('FAIL')
  await page.click('#cause .link:last-of-type')
  await page.waitForSelector(`${SELECTED}:not(.violated) .flag`)
  await page.keyboard.press('v')
  await page.waitForSelector(`${SELECTED}.violated`)
  const isPainted = `['lanes', 'diagram'].map((id) => document.getElementById(id)).every((canvas) =>
    canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.some(Boolean))`
  expect(await page.evaluate(isPainted)).toBe(true)
  await page.goto(urlOf('orders'))
  await page.waitForSelector('.step.request')
  await page.click('.step.request')
  await page.waitForSelector('.step.request[aria-current=true]')
  expect(await textOf('details')).toContain('shop = [')
  expect(errors).toEqual([])
})

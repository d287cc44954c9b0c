import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, test } from 'vitest'
import { openPage } from '../support/browser-session.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { hasBrowser, inBrowser } from './support/browser.ts'
import { petrelInProcess } from './support/in-process.ts'

const line = (fields: object) => `${JSON.stringify(fields)}\n`
const call = (process: string, input: object, output: unknown, invoked: number, returned: number) =>
  line({ type: 'ok', process, input, output, invoked, returned })

/** A stale read of x by carol, a pending write of y, and strings that attempt HTML injection. */
const HOSTILE = '</script><img src=x onerror="problems.push(1)">\u2028<!--'
const STALE =
  call('alice', { action: 'set', key: 'x', value: 1 }, null, 0, 1000) +
  call('alice', { action: 'set', key: 'x', value: 2 }, null, 2000, 3000) +
  call('bob', { action: 'get', key: 'x' }, 2, 4000, 5000) +
  call('carol', { action: 'get', key: 'x' }, 1, 6000, 7000) +
  call(HOSTILE, { action: 'set', key: HOSTILE, value: HOSTILE }, null, 0, 9000) +
  line({ type: 'info', process: 'dora', input: { action: 'set', key: 'y', value: 3 }, error: HOSTILE, invoked: 500 })

/** A stale read of x in lines 7 and 8, after the operation of another key. */
const UNTIMED = (
  [
    [5, { action: 'set', key: 'y', value: 9 }, null],
    [2, { action: 'set', key: 'x', value: 1 }, null],
    [0, { action: 'set', key: 'x', value: 2 }, null],
    [11, { action: 'get', key: 'x' }, 1],
  ] as const
)
  .map(([process, input, output]) => line({ type: 'invoke', process, input }) + line({ type: 'ok', process, output }))
  .join('')

async function pageOf(files: Readonly<Record<string, string>>, model: string): Promise<string> {
  const folder = temporaryFolder(files)
  await petrelInProcess(folder, ['check', ...Object.keys(files), '--model', model, '--html', 'page.html'])
  return join(folder, 'page.html')
}

/** Evaluates a script in the page and expects no page errors. */
async function ask(page: string, script: string): Promise<unknown> {
  const { value, problems } = (await inBrowser(page, script)) as { readonly value: unknown; readonly problems: unknown }
  expect(problems).toEqual([])
  return value
}

test('the page is self-contained', async () => {
  const html = readFileSync(await pageOf({ 'stale.jsonl': STALE }, 'dictionary'), 'utf8')
  expect(html).not.toMatch(/<(?:link|img|iframe)\b|\bimport\b *[('"]|https?:/)
  expect(html.match(/<\/script>/g)).toHaveLength(2)
  expect(html).toContain("default-src 'none'")
})

describe.skipIf(!hasBrowser)('the timeline page', { timeout: 120_000 }, () => {
  test('explains and draws the violation, selects on click and escapes hostile strings', async () => {
    const page = await pageOf({ 'stale.jsonl': STALE }, 'dictionary')
    const answer = (await ask(
      page,
      `const before = colours()
       const told = [text('verdict'), text('name'), text('because'), document.getElementById('key').value]
       click('T3')
       const third = text('selected')
       type('set y')
       press('n')
       const searched = [text('matches'), text('selected')]
       return { before, told, third, searched, images: document.images.length }`,
    )) as {
      before: Readonly<Record<string, number>>
      told: string[]
      third: string
      searched: string[]
      images: number
    }
    expect(answer.told.slice(0, 2)).toEqual(['FAIL', 'stale.jsonl as dictionary'])
    expect(answer.told[2]).toContain('a contradiction')
    expect(answer.third).toMatch(/^T3, process carol: read x -> 1 · ok · key x · from 6\.000000 s to 7\.000000 s$/)
    expect(answer.searched).toEqual(['0 found', answer.third])
    expect(answer.images).toBe(0)
    // The colours of conflicting and ordinary operations.
    expect(answer.before['#7aa7e8']).toBeGreaterThan(100)
    expect(answer.before['#b9c7d8']).toBeGreaterThan(100)
  })

  test('supports keyboard navigation and searching across all keys', async () => {
    const page = await pageOf({ 'stale.jsonl': STALE }, 'dictionary')
    expect(
      await ask(
        page,
        `const key = document.getElementById('key')
         key.value = '-1'
         key.dispatchEvent(new Event('change'))
         type('write y')
         press('n')
         const open = [text('matches'), text('selected')]
         type('')
         click('T1')
         press('ArrowRight')
         const next = text('selected')
         press('ArrowDown')
         press('+'); press('-'); press('Home')
         const { width } = surface.getBoundingClientRect()
         const begin = 120 + (width - 120) * 0.5 / 1.12
         for (let lane = 0; lane < 5; lane++) {
           point(begin, 28 + 24 * lane + 12, 'pointermove')
           if (text('tip').includes('carol')) break
         }
         return { open, next, below: text('selected'), tip: text('tip') }`,
      ),
    ).toEqual({
      open: ['1 found', expect.stringMatching(/^process dora: write y=3 \(.*the outcome is unknown · key y/s)],
      next: expect.stringMatching(/^T2, process alice: write x=2/),
      below: expect.stringMatching(/^(?:T3, )?process (?:bob|carol)/),
      tip: expect.any(String),
    })
  })

  test('shows a valid order for a passing history and switches between files', async () => {
    const good =
      call('a', { action: 'set', key: 'x', value: 1 }, null, 0, 10) + call('b', { action: 'get', key: 'x' }, 1, 5, 20)
    const page = await pageOf({ 'good.jsonl': good, 'stale.jsonl': STALE }, 'dictionary')
    const answer = await ask(
      page,
      `const first = text('name')
       const file = document.getElementById('file')
       file.value = '0'
       file.dispatchEvent(new Event('change'))
       return { first, second: text('name'), verdict: text('verdict'), points: colours()['#14315c'] ?? 0 }`,
    )
    expect(answer).toMatchObject({
      first: 'stale.jsonl as dictionary',
      second: 'good.jsonl as dictionary',
      verdict: 'PASS',
    })
    expect((answer as { points: number }).points).toBeGreaterThan(10)
  })

  test.each([
    ['to scale', ''],
    ['spaced evenly', "click('Space evenly')"],
  ])('labels the axis of a file without times with the events that the explanation cites, %s', async (_, prepare) => {
    const page = await pageOf({ 'untimed.jsonl': UNTIMED }, 'dictionary')
    const answer = (await ask(
      page,
      `${prepare}
       const texts = textsDrawn(() => click('The conflict'))
       const third = texts.find(({ words }) => words.startsWith('T3'))
       const ticks = texts.filter(({ words }) => /^\\d+$/.test(words))
       const tick = ticks.find(({ x }) => Math.abs(x - third.x) < 6)?.words
       return { tick, because: text('because'), axis: text('axis') }`,
    )) as { tick: string; because: string; axis: string }
    expect(answer.because).toContain('T3 was invoked at event 7')
    expect(answer.tick).toBe('7')
    expect(answer.axis).toContain('event number')
  })

  test('names the processes, and has the repairs that the terminal suggests', async () => {
    const page = await pageOf({ 'untimed.jsonl': UNTIMED }, 'dictionary')
    const script = `return [text('core'), textsDrawn(() => click('All')).map(({ words }) => words), text('possibly')]`
    expect(await ask(page, script)).toEqual([
      expect.stringMatching(/^T1 +process 2: write x=1/),
      expect.arrayContaining(['process 2']),
      expect.stringContaining('T3 read stale data'),
    ])
  })

  test('goes to the conflict and to search results under a key that is not chosen', async () => {
    const page = await pageOf({ 'stale.jsonl': STALE }, 'dictionary')
    const answer = await ask(
      page,
      `const key = document.getElementById('key')
       const chosen = () => key.selectedOptions[0].textContent
       const chooseY = () => {
         key.value = [...key.options].find(({ textContent }) => textContent === 'key y').value
         key.dispatchEvent(new Event('change'))
       }
       const hidden = text('axis')
       type('write y')
       const matches = text('matches')
       press('n')
       const found = [chosen(), text('selected')]
       type('')
       chooseY()
       click('T1')
       const first = [chosen(), text('selected')]
       chooseY()
       const cleared = text('selected')
       click('The conflict')
       return { hidden, matches, found, first, cleared, conflict: chosen() }`,
    )
    expect(answer).toEqual({
      hidden: expect.stringContaining('Only key x is shown: 4 of 6 operations'),
      matches: expect.stringMatching(/^1 found, 1 under other keys/),
      found: ['key y', expect.stringMatching(/^process dora/)],
      first: ['key x', expect.stringMatching(/^T1, process alice/)],
      cleared: expect.stringMatching(/^Nothing is selected/),
      conflict: 'key x',
    })
  })

  test('fits the width of a phone and of a large screen', async () => {
    const page = await openPage(pathToFileURL(await pageOf({ 'stale.jsonl': STALE }, 'dictionary')).href)
    for (const width of [390, 1920]) {
      await page.resize(width, 800)
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width)
      expect(await page.evaluate("document.getElementById('lanes').clientHeight")).toBeGreaterThan(400)
    }
  })

  test('draws and searches 30,000 operations', async () => {
    let many = ''
    for (let at = 0; at < 30_000; at++) {
      many += call(`p${at % 20}`, { action: 'set', key: `k${at % 7}`, value: at }, null, at, at + 15)
    }
    const page = await pageOf({ 'many.jsonl': many }, 'dictionary')
    const answer = (await ask(
      page,
      `const all = colours()['#b9c7d8'] ?? 0
       type('=29998')
       press('n')
       press('+')
       const one = text('matches')
       const selected = text('selected').slice(0, 36)
       type('write')
       return { all, told: [text('about').slice(0, 17), one, text('matches'), selected] }`,
    )) as { all: number; told: readonly string[] }
    expect(answer.all).toBeGreaterThan(10_000)
    expect(answer.told).toEqual([
      '30,000 operations',
      '1 found',
      '30,000 found',
      'process p18: write k3=29998 · ok · k',
    ])
  })
})

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { failurePage } from '../../reports/run-page/page.ts'
import { simulation } from '../../runner/testing/index.ts'
import { hasBrowser } from '../cli/support/browser.ts'
import { project } from '../nodejs/support/programs.ts'
import { type BrowserPage, openPage } from '../support/browser-session.ts'
import { endFailure } from './support/end-failures.ts'

const PAYMENT = fileURLToPath(new URL('../service-checks/script/payment', import.meta.url))
const MARKUP = '</script><img src=x>'

async function open(path: string): Promise<BrowserPage> {
  const page = await openPage(pathToFileURL(path).href)
  await page.click('html[data-ready] h1')
  return page
}

/** The text of the matching elements that are visible at 1280 by 720 without scrolling. */
async function onScreen(page: BrowserPage, selector: string): Promise<string> {
  return (await page.evaluate(`[...document.querySelectorAll('${selector}')].filter((element) => {
    const { left, top, height } = element.getBoundingClientRect()
    return element.contains(document.elementFromPoint(left + 4, top + Math.min(height / 2, 10)))
  }).map((element) => element.textContent.trim()).join('\\n')`)) as string
}

describe.skipIf(!hasBrowser)('the HTML report', () => {
  test('shows both charges, the lost response and the assertion on one screen', async () => {
    vi.stubEnv('PETREL_REPORT_DIR', project({}))
    onTestFinished(() => void vi.unstubAllEnvs())
    const services = {
      api: { run: join(PAYMENT, 'src/api.ts'), replicas: 2, env: { BANK: 'http://bank:3000' } },
      bank: { run: join(PAYMENT, 'test/bank.ts') },
    }
    const report = await simulation({ services, runs: 1 }, async (sim) => {
      sim.loseResponse('POST /charges')
      await fetch('http://api:3000/orders/o1/pay', { method: 'POST', body: MARKUP })
      const charges = (await (await fetch('http://bank:3000/charges')).json()) as unknown[]
      expect(charges.length).toBeLessThanOrEqual(1)
    }).then(String, (error: Error) => error.message)
    const story = /POST \/charges \{"order":"o1"\}[^]*201 Created[^]*response lost[^]*POST \/charges \{"order":"o1"\}/
    expect(report).toMatch(story)
    expect(report.split('\n').length).toBeLessThanOrEqual(30)

    const page = await open(/report +(\S+\.html)/.exec(report)![1]!)
    expect(await onScreen(page, '.text')).toMatch(story)
    expect(await onScreen(page, '.text')).toContain(MARKUP)
    expect(await onScreen(page, '#comparison > *')).toBe('Expected\n<= 1\nActual\n2')
    expect(await onScreen(page, '#details mark')).toContain('await fetch(')
    await page.press('k')
    expect(await onScreen(page, '[aria-current=true]')).toContain('POST /charges')
    await page.type('#filter', 'get /CHARGES')
    expect(await onScreen(page, '.text')).toBe('GET /charges')
    await page.click('#show-events')
    await expect.poll(() => onScreen(page, '.line[aria-selected=true]')).toContain('GET /charges')
    expect(await page.evaluate('document.images.length')).toBe(0)
    expect(page.problems).toEqual([])
  })

  test('opens at the wrong answer of a pipeline, links to the missing row and expands state', async () => {
    const { scenario, story } = await endFailure('P05')
    const path = join(project({}), 'report.html')
    writeFileSync(path, [...failurePage(scenario, story)].join(''))
    const page = await open(path)
    await expect.poll(() => onScreen(page, '.line[aria-selected=true]')).toContain('T1 ->')
    expect(await onScreen(page, '#comparison > *')).toMatch(/Expected\nrow 2 of 6.*\nActual\nrow 2 of 3/)
    await page.click('#because .link:last-of-type')
    expect(await onScreen(page, '#card pre')).toMatch(/from: visits[^]*rows: \[/)
    expect(await onScreen(page, '.value pre')).toBe('')
    await page.click('.value summary')
    await page.click('.value[open] pre')
    expect(await onScreen(page, '.value pre')).not.toBe('')
    expect(page.problems).toEqual([])
  })
})

import { readFileSync } from 'node:fs'
import { newPage } from '../cli/support/browser.ts'

/** How long to wait for an element to appear. */
const TIMEOUT_MS = 20_000

/** A page in a real browser, driven by keyboard and mouse input. */
export interface BrowserPage {
  /** Evaluates an expression in the page, awaiting it if it is a promise. */
  readonly evaluate: (expression: string) => Promise<unknown>
  readonly click: (selector: string) => Promise<void>
  /** Replaces the contents of a field. */
  readonly type: (selector: string, text: string) => Promise<void>
  readonly press: (key: string) => Promise<void>
  /** Selects files in a file input. */
  readonly choose: (selector: string, ...paths: readonly string[]) => Promise<void>
  /** Drops files and folders on the centre of the viewport. */
  readonly drop: (...paths: readonly string[]) => Promise<void>
  /** Runs `work` and returns the download that it triggers. */
  readonly saved: (work: () => Promise<unknown>) => Promise<{ readonly name: string; readonly bytes: Buffer }>
  readonly resize: (width: number, height: number) => Promise<void>
  /** Page errors, blocked resources and console messages so far. */
  readonly problems: readonly string[]
  /** The URLs requested so far. */
  readonly requested: readonly string[]
}

/** Opens a URL in a page that closes when the test ends. */
export async function openPage(url: string): Promise<BrowserPage> {
  const page = await newPage()
  page.setDefaultTimeout(TIMEOUT_MS)
  const [problems, requested]: [string[], string[]] = [[], []]
  page.on('pageerror', ({ message }) => problems.push(message))
  page.on('console', (message) => problems.push(message.text()))
  page.on('requestfailed', (request) => problems.push(`${request.url()}: ${request.failure()?.errorText}`))
  page.on('request', (request) => requested.push(request.url()))
  await page.goto(url)
  return {
    evaluate: (expression) => page.evaluate(expression),
    click: (selector) => page.click(selector),
    type: async (selector, text) => {
      await page.click(selector)
      await page.keyboard.press('ControlOrMeta+A')
      if (text === '') await page.keyboard.press('Delete')
      else await page.keyboard.insertText(text)
    },
    press: (key) => page.keyboard.press(key),
    choose: (selector, ...paths) => page.setInputFiles(selector, paths),
    drop: async (...paths) => {
      const devTools = await page.context().newCDPSession(page)
      const at = { x: 100, y: 100, data: { items: [], files: [...paths], dragOperationsMask: 1 } }
      for (const type of ['dragEnter', 'dragOver', 'drop'] as const) {
        await devTools.send('Input.dispatchDragEvent', { type, ...at })
      }
    },
    saved: async (work) => {
      const [download] = await Promise.all([page.waitForEvent('download'), work()])
      return { name: download.suggestedFilename(), bytes: readFileSync(await download.path()) }
    },
    resize: (width, height) => page.setViewportSize({ width, height }),
    problems,
    requested,
  }
}

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, isAbsolute, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { type Browser, chromium, type Page } from 'playwright-core'
import { afterAll, onTestFinished } from 'vitest'
import { reportMissing } from '../../support/services.ts'
import { spawnSync } from '../../support/child-process.ts'

const NAMES = ['chromium', 'chromium-browser', 'google-chrome']

/** The path of an installed browser, if any. */
export const browser = [process.env['PETREL_TEST_BROWSER'], ...NAMES]
  .flatMap((name) => (name === undefined ? [] : placesOf(name)))
  .find((path) => spawnSync(path, ['--version']).status === 0)

/** The existing paths for a command name. */
export function placesOf(name: string): readonly string[] {
  const folders = isAbsolute(name) ? [''] : (process.env['PATH'] ?? '').split(delimiter)
  return folders.map((folder) => join(folder, name)).filter(existsSync)
}

/** Without a browser these tests are skipped, or fail if services are required. */
export const hasBrowser = browser !== undefined
if (!hasBrowser) reportMissing(`No browser was found (${NAMES.join(', ')} or PETREL_TEST_BROWSER)`)

export const FLAGS = [
  '--headless',
  '--disable-gpu',
  // Chromium does not start as root with its sandbox.
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
  // These keep the browser from contacting its vendor's servers.
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
]

let session: Promise<Browser> | undefined
afterAll(async () => (await session)?.close())

/** The tests of a file share one browser, which is slow to start. Each page has its own cookies and storage. */
export async function newPage(): Promise<Page> {
  session ??= chromium.launch({ executablePath: browser!, args: FLAGS })
  const page = await (await session).newPage()
  onTestFinished(() => page.close())
  return page
}

/**
 * Opens a page offline, runs `script` as a function body and returns its result. The script can use `press(key)`,
 * `click(text)`, `type(text)`, `point(x, y, kind)`, `text(id)`, `colours()`, which counts the colours in the lanes, and
 * `textsDrawn(work)`. Animation frames run synchronously, so the script never has to wait.
 */
export async function inBrowser(page: string, script: string): Promise<unknown> {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-page-'))
  try {
    const path = join(folder, 'page.html')
    const html = readFileSync(page, 'utf8')
    writeFileSync(
      path,
      html.replace('<title>', `<script>${GUARD}</script><title>`) + `<script>${words(script)}</script>`,
    )
    const opened = await newPage()
    await opened.setViewportSize({ width: 1200, height: 800 })
    await opened.goto(pathToFileURL(path).href, { timeout: 100_000 })
    return JSON.parse(decodeURIComponent((await opened.textContent('#answer'))!))
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Collects page errors in `problems` and makes animation frames synchronous. */
const GUARD = `
window.requestAnimationFrame = (work) => (work(), 0)
window.problems = []
addEventListener('error', (event) => problems.push(String(event.message)))
addEventListener('securitypolicyviolation', (event) => problems.push(event.violatedDirective + ' ' + event.blockedURI))
`

function words(script: string): string {
  return `
const surface = document.getElementById('lanes')
const press = (key) => surface.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true }))
const text = (id) => document.getElementById(id).textContent
const click = (words) => [...document.querySelectorAll('button')].find((b) => b.textContent.includes(words)).click()
const type = (words) => {
  document.getElementById('search').value = words
  document.getElementById('search').dispatchEvent(new Event('input'))
}
const colours = () => {
  const { data } = surface.getContext('2d').getImageData(0, 0, surface.width, surface.height)
  const counts = {}
  for (let at = 0; at < data.length; at += 4) {
    if (data[at + 3] !== 255) continue
    const colour = '#' + [0, 1, 2].map((part) => data[at + part].toString(16).padStart(2, '0')).join('')
    counts[colour] = (counts[colour] ?? 0) + 1
  }
  return counts
}
const textsDrawn = (work) => {
  const pen = surface.getContext('2d')
  const texts = []
  pen.fillText = (words, x) => texts.push({ words, x })
  work()
  delete pen.fillText
  return texts
}
const point = (x, y, kind) => {
  const { left, top } = surface.getBoundingClientRect()
  const at = { clientX: left + x, clientY: top + y, bubbles: true, pointerId: 1 }
  surface.dispatchEvent(new PointerEvent(kind, at))
}
surface.setPointerCapture = () => undefined
let value
try { value = (() => { ${script} })() } catch (error) { problems.push(String(error)) }
const answer = document.createElement('pre')
answer.id = 'answer'
answer.textContent = encodeURIComponent(JSON.stringify({ value, problems }))
document.getElementById('data').remove()
document.body.append(answer)
`
}

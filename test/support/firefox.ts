import { launch, type Page } from 'puppeteer-core'
import { onTestFinished } from 'vitest'
import { placesOf } from '../cli/support/browser.ts'
import { reportMissing } from './services.ts'

const TIMEOUT_MS = 90_000
const NAMES = ['firefox-esr', 'firefox']

const [executablePath] = [process.env['PETREL_TEST_FIREFOX'], ...NAMES].flatMap((name) => (name ? placesOf(name) : []))

/** Without Firefox these tests are skipped, or fail if services are required. */
export const hasFirefox = executablePath !== undefined
if (!hasFirefox) reportMissing(`Firefox was not found (${NAMES.join(', ')} or PETREL_TEST_FIREFOX)`)

/** These keep the browser from contacting its vendor's servers. The tests open only local files. */
const OFFLINE = {
  'network.dns.disabled': true,
  'network.proxy.type': 0,
  'network.trr.mode': 5,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'toolkit.telemetry.enabled': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'app.normandy.enabled': false,
}

/** Starts the installed Firefox, which closes when the test ends. Playwright cannot drive its ESR releases. */
export async function newFirefoxPage(): Promise<Page> {
  const browser = await launch({
    browser: 'firefox',
    executablePath: executablePath!,
    extraPrefsFirefox: OFFLINE,
    timeout: TIMEOUT_MS,
  })
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  page.setDefaultTimeout(TIMEOUT_MS)
  await page.setViewport({ width: 1280, height: 800 })
  return page
}

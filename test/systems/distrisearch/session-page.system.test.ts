import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Accounts } from '../../../systems/distrisearch/access/accounts.ts'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { browser, hasBrowser } from '../../cli/support/browser.ts'
import { type BrowserPage, openPage } from '../../support/browser-session.ts'
import { operatedNode } from '../support/search-operator.ts'
import { logIn, PASSWORD, shows, visibleText } from '../support/search-page.ts'

const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS

/** Moves the clock of the nodes, which run in this process. */
function advanceClock(byMs: number): void {
  const now = Date.now() + byMs
  vi.useRealTimers()
  vi.useFakeTimers({ toFake: ['Date'], now, shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
}

async function showsEndedLogin(page: BrowserPage): Promise<void> {
  await shows(page, '#login-problem', /^Your login has ended\. Log in again\.$/)
  await shows(page, '#who', /^Not logged in/)
  await shows(page, '#headline', /^No public files$|^Nothing found$/)
  for (const selector of ['#state', '#hits', '#problem', '#ring', '#open-password', '#log-out']) {
    expect([selector, await visibleText(page, selector)]).toEqual([selector, ''])
  }
}

describe.skipIf(!hasBrowser)(`logins on the DistriSearch page in ${browser}`, { timeout: 120_000 }, () => {
  test('a link works in a tab that is open, once, and for 15 minutes', async () => {
    const { node } = await operatedNode()
    const newLink = () => searchAccess.loginLink(node.keyFile, node.url)
    const [early, late] = [await newLink(), await newLink()]
    const page = await openPage(node.url)
    const paste = (link: string) => page.evaluate(`void (location.href = ${JSON.stringify(link)})`)
    await shows(page, '#who', /^Not logged in/)
    advanceClock(14 * MINUTE_MS)
    await paste(early)
    await shows(page, '#who', /^operator$/)
    await paste(early)
    await shows(page, '#account-news', /^The login link did not work: this link has expired or has already been used/)
    expect(await page.evaluate('location.hash')).toBe('')

    advanceClock(2 * MINUTE_MS)
    const other = await openPage(late)
    await shows(other, '#account-news', /^The login link did not work/)
    await shows(other, '#who', /^Not logged in/)
  })

  test('a login that has expired, or was ended elsewhere, brings back the form', async () => {
    const { node, request, put } = await operatedNode()
    await request('PUT /api/accounts/ada', { password: PASSWORD })
    await put('diary.txt', 'gull')
    const page = await openPage(node.url)
    await logIn(page, 'ada')
    await shows(page, '#hits', /diary/)
    advanceClock(23 * HOUR_MS)
    expect(await page.evaluate("fetch('/api/nodes').then(({ status }) => status)")).toBe(200)
    advanceClock(HOUR_MS + MINUTE_MS)
    await page.evaluate("document.querySelector('#hits .name')?.click()")
    await showsEndedLogin(page)

    await logIn(page, 'ada')
    await shows(page, '#state', /all healthy/)
    await request('PUT /api/accounts/ada', { password: PASSWORD })
    // The page notices by itself. This event only spares the test the wait for the next poll.
    await put('news.txt', 'tern')
    await showsEndedLogin(page)

    // After 24 hours the browser drops the cookie, as it does at a logout in another tab.
    await logIn(page, 'ada')
    await shows(page, '#state', /all healthy/)
    await page.evaluate("fetch('/api/auth/logout', { method: 'POST' }).then(() => undefined)")
    await put('more.txt', 'skua')
    await showsEndedLogin(page)
  })

  test('names that mislead are refused for new accounts, and still work for old ones', async () => {
    const { node, request, put } = await operatedNode()
    const putAccount = async (name: string) =>
      (await request(`PUT /api/accounts/${name}`, { password: PASSWORD })).status
    const earlierRelease = vi.spyOn(Accounts.prototype, 'newNameConflict').mockResolvedValue(undefined)
    for (const name of ['guest', 'ada', 'Ada']) await putAccount(name)
    earlierRelease.mockRestore()
    for (const name of ['ADA', 'ａｄａ', 'operator', 'Guest']) expect(await putAccount(name)).toBe(409)
    for (const name of ['guest', 'Ada']) expect(await putAccount(name)).toBe(200)
    for (const name of ['ada', 'Ada']) {
      const login = await request('POST /api/auth/login', { name: ` ${name} `, password: PASSWORD })
      expect(await login.json()).toMatchObject({ name })
    }

    await put('diary.txt', 'gull')
    const page = await openPage(node.url)
    await logIn(page, 'guest ')
    await shows(page, '#hits', /diary/)
    await shows(page, '#state', /all healthy/)
  })
})

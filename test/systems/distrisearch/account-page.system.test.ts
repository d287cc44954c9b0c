import { describe, expect, test } from 'vitest'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { browser, hasBrowser } from '../../cli/support/browser.ts'
import { type BrowserPage, openPage } from '../../support/browser-session.ts'
import { operatedNode } from '../support/search-operator.ts'

/** The element's text, or nothing while it is not visible. */
const visibleText = (page: BrowserPage, id: string) =>
  page.evaluate(
    `((element) => element?.checkVisibility() ? element.textContent : '')(document.getElementById('${id}'))`,
  )

async function shows(page: BrowserPage, id: string, words: RegExp): Promise<void> {
  await expect.poll(() => visibleText(page, id).catch(() => ''), { timeout: 20_000 }).toMatch(words)
}

async function submit(page: BrowserPage, fields: Readonly<Record<string, string>>): Promise<void> {
  for (const [id, value] of Object.entries(fields)) await page.type(`#${id}`, value)
  await page.press('Enter')
}

const fitsWidth = (page: BrowserPage) => page.evaluate('document.documentElement.scrollWidth <= innerWidth')

describe.skipIf(!hasBrowser)(`accounts on the DistriSearch page in ${browser}`, { timeout: 120_000 }, () => {
  test('an operator adds a user, and cannot overwrite one', async () => {
    const { node, request } = await operatedNode()
    const page = await openPage(await searchAccess.loginLink(node.keyFile, node.url))
    await page.resize(390, 800)
    await page.click('#open-user')
    expect(await visibleText(page, 'open-password')).toBe('')
    await submit(page, { 'user-name': 'Zoë', 'user-new': 'correct horse', 'user-repeated': 'correct house' })
    await shows(page, 'user-problem', /^The user was not added: the two passwords differ\.$/)
    await submit(page, { 'user-name': '<b>', 'user-repeated': 'correct horse' })
    await shows(page, 'user-problem', /a name must have/)
    await page.evaluate("document.getElementById('user-role').value = 'admin'")
    await submit(page, { 'user-name': 'Zoë' })
    await shows(page, 'account-news', /Zoë. can log in now/)
    await expect.poll(() => page.evaluate("document.getElementById('user-new').value")).toBe('')
    expect(await fitsWidth(page)).toBe(true)

    await page.click('#open-user')
    await submit(page, { 'user-name': 'Zoë', 'user-new': 'another horse', 'user-repeated': 'another horse' })
    await shows(page, 'user-problem', /already exists/)
    expect(await (await request('GET /api/accounts')).json()).toEqual([{ name: 'Zoë', role: 'admin' }])
  })

  test('a visitor is told how to log in, and a user changes the password and stays logged in', async () => {
    const { node, request } = await operatedNode()
    await request('PUT /api/accounts/ada', { password: 'correct horse' })
    const page = await openPage(node.url)
    await page.resize(390, 800)
    await shows(page, 'login-help', /petrel client distrisearch login/)
    expect(await fitsWidth(page)).toBe(true)
    await submit(page, { 'login-name': 'ada', 'login-password': 'correct horse' })
    await shows(page, 'who', /^ada$/)
    expect(await visibleText(page, 'open-user')).toBe('')

    await page.click('#open-password')
    await submit(page, {
      'current-password': 'wrong',
      'password-new': 'battery staple',
      'password-repeated': 'battery staple',
    })
    await shows(page, 'password-problem', /^The password was not changed: the password is wrong\.$/)
    await submit(page, { 'current-password': 'correct horse' })
    await shows(page, 'account-news', /has been changed/)
    expect(await page.evaluate("fetch('/api/nodes').then(({ status }) => status)")).toBe(200)
    const logIn = async (password: string) => (await request('POST /api/auth/login', { name: 'ada', password })).status
    expect([await logIn('correct horse'), await logIn('battery staple')]).toEqual([401, 200])

    await node.node.kill()
    await page.click('#log-out')
    await shows(page, 'account-news', /^You may still be logged in/)
  })
})

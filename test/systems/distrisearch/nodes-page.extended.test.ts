import { describe, expect, test } from 'vitest'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { browser, hasBrowser } from '../../cli/support/browser.ts'
import { type BrowserPage, openPage } from '../../support/browser-session.ts'
import { shows, visibleText } from '../support/search-page.ts'
import { searchRing } from '../support/search-ring.ts'

const states = (page: BrowserPage): Promise<unknown> =>
  page.evaluate("[...document.querySelectorAll('#nodes td:nth-child(2)')].map(({ textContent }) => textContent)")

/** Makes the page poll at once, as it does when its tab is shown. */
const poll = (page: BrowserPage): Promise<unknown> =>
  page.evaluate("void document.dispatchEvent(new Event('visibilitychange'))")

describe.skipIf(!hasBrowser)(`the nodes on the DistriSearch page in ${browser}`, { timeout: 180_000 }, () => {
  test('a cluster without a quorum and a dead node are told apart, and leave the states unknown', async () => {
    const [own, other] = await searchRing(2, { hasAccounts: true })
    const page = await openPage(await searchAccess.loginLink(own!.keyFile, own!.url))
    await shows(page, '#state', /^2 nodes, all healthy$/)
    const name = await visibleText(page, `#nodes [href="${own!.url}"]`)

    await other!.node.kill()
    await poll(page)
    await shows(page, '#state', new RegExp(`^.${name}. responds, but cannot serve requests: accounts are temporarily`))
    expect(await states(page)).toEqual(['unknown', 'unknown'])
    await page.resize(390, 800)
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)

    await page.evaluate('location.reload()')
    await shows(page, '#state', /^This node responds, but cannot serve requests/)
    await other!.again()
    await shows(page, '#who', /^operator$/)
    await shows(page, '#log-out', /Log out/)
    await shows(page, '#state', /^2 nodes/)

    await own!.node.kill()
    await shows(page, '#state', new RegExp(`^.${name}. is not responding`))
    await shows(page, '#stale', /^The states are unknown, and the numbers are from .+ Choose another node/)
    expect(await states(page)).toEqual(['unknown', 'unknown'])
  })

  test('the news has one name for each node, and the states become unknown if the node hangs', async () => {
    const page = await openPage((await searchRing(1))[0]!.url)
    await shows(page, '#state', /^1 node/)
    await page.evaluate(`{
      const ask = window.fetch
      window.fetch = async (path, options) => {
        const response = await ask(path, options)
        return path === '/api/nodes' ? Response.json((await response.json()).concat(window.other ?? [])) : response
      }
    }`)
    const url = 'http://127.0.0.1:9'
    const list = async (name: string, status: string, row: RegExp): Promise<void> => {
      await page.evaluate(`window.other = ${JSON.stringify({ name, url, status, role: 'HYBRID', files: 0, bytes: 0 })}`)
      await poll(page)
      await shows(page, '#nodes tr:last-child', row)
    }
    await list(url, 'HEALTHY', /^http.*healthy\?\?$/)
    await list('n4', 'HEALTHY', /^n4healthy00 bytes$/)
    await list('n4', 'DOWN', /^n4down/)
    await list(url, 'HEALTHY', /^n4healthy\?\?$/)
    await shows(page, '#news', /^[^/]*n4. is back[^/]*n4. is down[^/]*n4. has joined[^/]*$/)

    // A node that hangs gives no error.
    await page.evaluate('void (window.fetch = () => new Promise(() => {}))')
    await poll(page)
    await shows(page, '#state', /is slow to answer/)
    expect(await states(page)).toEqual(['unknown', 'unknown'])
  })
})

import { describe, expect, test } from 'vitest'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'
import { browser, hasBrowser } from '../../cli/support/browser.ts'
import { type BrowserPage, openPage } from '../../support/browser-session.ts'
import { operatedNode } from '../support/search-operator.ts'
import { logIn, PASSWORD, shows, visibleText } from '../support/search-page.ts'

/** Keeps a deleted file in the list, as happens until the page has heard of the deletion. */
function freezeList(page: BrowserPage): Promise<unknown> {
  return page.evaluate('void (SearchView.prototype.refresh = HitList.prototype.forget = () => {})')
}

describe.skipIf(!hasBrowser)(`results on the DistriSearch page in ${browser}`, { timeout: 120_000 }, () => {
  test('a guest sees details, filters by folder as it is shown, and is told of a failed download', async () => {
    const { node, request, put, run } = await operatedNode()
    await put('Sea birds/gull.txt', 'gull')
    await put('fish/cod.txt', 'cod')
    await run('publish', 'uploads')
    const page = await openPage(node.url)
    await shows(page, '#count', /^2 files$/)
    await page.type('#folder', 'uploads / Sea birds')
    await shows(page, '#count', /^1 file$/)
    await page.click('#hits button')
    await shows(page, '.facts', /^Version1SHA-256[0-9a-f]{64}$/)
    expect(await visibleText(page, '.details button')).toBe('')

    const search = (query: string) => request(`GET /api/search?${query}`)
    for (const folder of ['/Sea birds', 'SÉA BIRDS/', ' UPLOADS// sea birds ']) {
      const found = await (await search(`folder=${encodeURIComponent(folder)}`)).json()
      expect(found).toMatchObject({ hits: [{ path: 'Sea birds/gull.txt' }] })
    }
    for (const folder of ['Sea', 'Sea-birds']) {
      expect(await (await search(`folder=${folder}`)).json()).toMatchObject({ hits: [] })
    }
    for (const day of ['2026-02-31', '2026-02-29', '2026-04-31T12:00:00Z', '2026-13-01', '2026-01-00']) {
      for (const bound of ['From', 'Until']) expect((await search(`modified${bound}=${day}`)).status).toBe(400)
    }
    expect((await search('modifiedFrom=2024-02-29T23:30-05:00')).status).toBe(200)

    await run('unpublish', 'uploads')
    await page.click('#hits .name')
    await shows(page, '#notice-text', /^.gull\.txt. was not downloaded: it has been deleted, or you may no longer/)
    await page.resize(390, 800)
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)
    await page.click('#notice-close')
    expect(await visibleText(page, '#notice')).toBe('')
  })

  test('a user deletes a file that is already gone, and downloads one at the rate limit', async () => {
    const { node, request, put } = await operatedNode()
    await request('PUT /api/accounts/ada', { password: PASSWORD })
    await put('gull.txt', 'gull')
    await put('tern.txt', 'tern')
    const page = await openPage(node.url)
    await logIn(page, 'ada')
    await shows(page, '#count', /^2 files$/)
    await freezeList(page)
    const id = resourceId({ node: 'uploads', path: 'gull.txt' })
    await page.click(`#hits li:has([href*="${id}"]) .quiet`)
    await page.click(`#hits li:has([href*="${id}"]) .danger`)
    await request(`DELETE /api/files/${id}`)
    await page.click('#delete')
    await shows(page, '#notice-text', /^.gull\.txt. had already been deleted\.$/)
    expect(await visibleText(page, '#question')).toBe('')

    // Like a folder upload, other requests use up the limit both before the page's request and after it.
    await page.evaluate(`{
      const ask = window.fetch
      const useUpLimit = async () => { while ((await ask('/api/search?limit=0')).status !== 429); }
      window.fetch = async (path, options) => {
        const response = await ask(path, options)
        if (options.method === 'HEAD' && response.ok) await useUpLimit()
        return response
      }
      useUpLimit()
    }`)
    const saved = await page.saved(() => page.click('#hits .name[title*="tern"]'))
    expect([saved.name, saved.bytes.toString()]).toEqual(['tern.txt', 'tern'])
  })
})

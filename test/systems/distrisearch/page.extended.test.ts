import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { searchEdge } from '../../../systems/distrisearch/edge.ts'
import { PageTools } from '../../../systems/distrisearch/page/tools.ts'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'
import type { NodeRole } from '../../../systems/cluster/system/options.ts'
import { browser, hasBrowser } from '../../cli/support/browser.ts'
import { type BrowserPage, openPage } from '../../support/browser-session.ts'
import { temporaryFolder, writeFiles } from '../../support/temp-folder.ts'
import { gatewayOf, searchRing, type SearchRingNode } from '../support/search-ring.ts'

const HOSTILE = '<img src=x onerror="document.title=1">.txt'

async function put({ url }: SearchRingNode, path: string, content: string): Promise<void> {
  const response = await fetch(`${url}/api/files?path=${encodeURIComponent(path)}&overwrite=true`, {
    method: 'PUT',
    body: content,
  })
  expect(response.status).toBe(200)
}

const names = (page: BrowserPage): Promise<unknown> =>
  page.evaluate("[...document.querySelectorAll('#hits .name')].map(({ textContent }) => textContent).sort()")

async function finds(page: BrowserPage, ...expected: readonly string[]): Promise<void> {
  await expect.poll(() => names(page), { timeout: 20_000 }).toEqual(expected)
}

const text = (page: BrowserPage, selector: string): Promise<unknown> =>
  page.evaluate(`document.querySelector(${JSON.stringify(selector)})?.textContent`)

async function shows(page: BrowserPage, selector: string, words: RegExp): Promise<void> {
  await expect.poll(() => text(page, selector), { timeout: 20_000 }).toMatch(words)
}

const focused = (page: BrowserPage): Promise<unknown> =>
  page.evaluate(
    'document.activeElement === document.body ? "nothing" : document.activeElement.id || document.activeElement.textContent',
  )

describe.skipIf(!hasBrowser)(`the DistriSearch web page in ${browser}`, { timeout: 120_000 }, () => {
  test('searches while typing, keeps the query in the URL and applies filters', async () => {
    const [one, two] = await searchRing(2)
    await put(one!, 'birds/gull.md', 'a gull before the storm')
    await put(one!, 'birds/tern.txt', 'a tern in the storm')
    const page = await openPage(one!.url)
    await finds(page, 'gull.md', 'tern.txt')
    await page.type('#words', 'gul')
    await finds(page, 'gull.md')
    expect(await text(page, 'mark')).toBe('gull')
    expect(await page.evaluate('location.search')).toBe('?q=gul')
    await page.type('#words', 'gul ')
    await shows(page, '#headline', /^Nothing found$/)
    await page.evaluate('history.back()')
    await finds(page, 'gull.md', 'tern.txt')

    const shared = await openPage(`${two!.url}/?q=storm&type=txt&folder=birds&maximumBytes=5000`)
    await finds(shared, 'tern.txt')
    expect(await text(shared, '#size option:checked')).toBe('0 bytes to 5 kB')
    await shared.type('#folder', 'elsewhere')
    await shows(shared, '#headline', /^Nothing found$/)
    await shared.click('#clear')
    await finds(shared, 'gull.md', 'tern.txt')
    expect([...page.problems, ...shared.problems]).toEqual([])
  })

  test('shows guests public files and supports login by link or password', async () => {
    const [one] = await searchRing(1, { hasAccounts: true })
    const headers = await searchAccess.headers(one!.keyFile)
    const send = (path: string, body: string) => fetch(`${one!.url}${path}`, { method: 'PUT', headers, body })
    expect((await send('/api/files?path=gull.txt', 'gull')).status).toBe(200)
    expect((await send('/api/accounts/ada', '{"password":"correct horse"}')).status).toBe(200)
    const page = await openPage(one!.url)
    await expect.poll(() => page.evaluate('document.body.innerText'), { timeout: 60_000 }).toContain('No public files')
    expect(await page.evaluate("document.querySelector('header').innerText")).not.toContain('…')
    await shows(page, '#who', /^Not logged in/)
    await shows(page, '#headline', /./)
    expect(await names(page)).toEqual([])
    expect(await page.evaluate("document.getElementById('files-button').checkVisibility()")).toBe(false)
    await page.type('#login-name', 'ada')
    await page.type('#login-password', 'wrong')
    await page.click('#login button')
    await shows(page, '#login-problem', /^Not logged in: the name or the password is wrong\.$/)
    await page.type('#login-password', 'correct horse')
    await page.click('#login button')
    await shows(page, '#who', /^ada$/)
    await finds(page, 'gull.txt')
    await page.click('#log-out')
    await shows(page, '#who', /^Not logged in/)

    const linked = await openPage(await searchAccess.loginLink(one!.keyFile, one!.url))
    await shows(linked, '#who', /^operator$/)
    expect(await linked.evaluate('location.hash')).toBe('')
    await finds(linked, 'gull.txt')
  })

  test('throttles searches and ignores outdated responses', async () => {
    const [one] = await searchRing(1)
    await put(one!, 'gull.txt', 'gull')
    await put(one!, 'tern.txt', 'tern')
    const page = await openPage(one!.url)
    await finds(page, 'gull.txt', 'tern.txt')
    await page.evaluate(`{
      const ask = window.fetch
      window.fetch = async (path, options) => {
        const response = await ask(path, options)
        if (path.includes('q=gull')) await new Promise((resolve) => (window.letThrough = resolve))
        return response
      }
    }`)
    await page.type('#words', 'gull')
    await expect.poll(() => page.evaluate('typeof letThrough')).toBe('function')
    for (const letter of ['Backspace', 'Backspace', 'Backspace', 'Backspace', 't', 'e', 'r', 'n'])
      await page.press(letter)
    await finds(page, 'tern.txt')
    await page.evaluate('letThrough()')
    await page.evaluate('new Promise((resolve) => setTimeout(resolve))')
    expect(await names(page)).toEqual(['tern.txt'])
    const times = (await page.evaluate(`performance.getEntriesByType('resource')
      .filter(({ name }) => name.includes('/api/search')).map(({ startTime }) => startTime)`)) as readonly number[]
    const gaps = times.slice(1).map((time, place) => time - times[place]!)
    expect(gaps.length).toBeGreaterThan(1)
    expect(Math.min(...gaps)).toBeGreaterThan(290)
  })

  test('uploads and downloads files intact, and confirms before replacing or deleting', async () => {
    const [one, two] = await searchRing(2)
    const folder = temporaryFolder({ 'empty.txt': '', 'notes.txt': 'of a storm' })
    const bytes = randomBytes(9_000_000)
    writeFileSync(join(folder, 'large.bin'), bytes)
    const page = await openPage(one!.url)
    await page.choose('#files-field', ...['empty.txt', 'notes.txt', 'large.bin'].map((name) => join(folder, name)))
    await shows(page, '#progress', /^3 files stored$/)
    await finds(page, 'empty.txt', 'large.bin', 'notes.txt')
    const other = await openPage(`${two!.url}/?q=large`)
    await finds(other, 'large.bin')
    const saved = await other.saved(() => other.click('#hits .name'))
    expect([saved.name, saved.bytes.equals(bytes)]).toEqual(['large.bin', true])

    await page.choose('#files-field', join(folder, 'large.bin'))
    await shows(page, '#transfers li', /already uploaded$/)
    writeFileSync(join(folder, 'notes.txt'), 'of another storm')
    await page.choose('#files-field', join(folder, 'notes.txt'))
    await shows(page, '#transfers li', /a different file with this name exists/)
    await page.click('#transfers button')
    await shows(page, '#transfers li', /stored$/)
    await page.type('#words', 'another')
    await finds(page, 'notes.txt')
    await page.click('#hits button')
    await shows(page, '.copies', /^\S+, \S+$/)
    await page.click('.details button')
    expect(await focused(page)).toBe('keep')
    await page.press('Escape')
    expect(await names(page)).toEqual(['notes.txt'])
    await page.click('.details button')
    await page.click('#delete')
    await finds(page)
    // The list may update before the dialog gets its response.
    await expect.poll(() => focused(page), { timeout: 20_000 }).toBe('words')
  })

  test('keeps focus in the dialog when deletion fails and restores it after a late response', async () => {
    const [one] = await searchRing(1)
    await put(one!, 'gull.txt', 'gull')
    const page = await openPage(one!.url)
    await finds(page, 'gull.txt')
    await page.evaluate(`{
      const ask = window.fetch
      window.fetch = async (path, options) => {
        if (options?.method !== 'DELETE') return ask(path, options)
        const response = window.hasFailed ? await ask(path, options) : undefined
        await new Promise((resolve) => (window.letThrough = resolve))
        window.letThrough = undefined
        window.hasFailed = true
        return response ?? Promise.reject(new TypeError('no connection'))
      }
    }`)
    const answer = async () => {
      await expect.poll(() => page.evaluate('typeof letThrough'), { timeout: 20_000 }).toBe('function')
      await expect.poll(() => focused(page), { timeout: 20_000 }).toBe('nothing')
      await page.evaluate('letThrough()')
    }
    await page.click('#hits button')
    await shows(page, '.copies', /\S/)
    await page.click('.details button')
    await page.click('#delete')
    await answer()
    await shows(page, '#undeleted', /^The file may or may not have been deleted/)
    expect(await focused(page)).toBe('keep')
    await page.click('#delete')
    await finds(page)
    await answer()
    await expect.poll(() => focused(page), { timeout: 20_000 }).toBe('words')
  })

  test('uploads dropped folders without hidden files and can replace all at once', async () => {
    const [one] = await searchRing(1)
    const folder = temporaryFolder({
      'a/b/gull.txt': 'gull',
      'a/tern.txt': 'tern',
      'a/.hidden/x.txt': 'x',
      'a/.y': 'y',
    })
    const page = await openPage(one!.url)
    await page.drop(join(folder, 'a'))
    await shows(page, '#progress', /^2 files stored$/)
    await finds(page, 'gull.txt', 'tern.txt')
    expect(await text(page, '#hits')).toContain('uploads / a / b')
    writeFiles(folder, { 'a/b/gull.txt': 'a skua', 'a/tern.txt': 'a skua' })
    await page.drop(join(folder, 'a'))
    await shows(page, '#progress', /^2 files stored, 2 not$/)
    await page.click('#replace-all')
    await shows(page, '#progress', /^4 files stored$/)
    await page.type('#words', 'skua')
    await finds(page, 'gull.txt', 'tern.txt')
    await page.click('#stop')
    expect(await page.evaluate('document.getElementById("uploads").hidden')).toBe(true)
  })

  test('resumes an interrupted upload, even after a reload', async () => {
    const [one] = await searchRing(1)
    const folder = temporaryFolder()
    const bytes = randomBytes(20_000_000)
    writeFileSync(join(folder, 'large.bin'), bytes)
    const page = await openPage(one!.url)
    // Fail every request from the second chunk onwards.
    await page.evaluate(`{
      const send = XMLHttpRequest.prototype.send
      XMLHttpRequest.prototype.send = function (body) {
        if (window.hasSent) return this.dispatchEvent(new Event('error'))
        window.hasSent = true
        send.call(this, body)
      }
    }`)
    await page.choose('#files-field', join(folder, 'large.bin'))
    await shows(page, '#transfers li', /interrupted/)
    await page.evaluate('location.reload()')
    await expect.poll(() => text(page, '#transfers')).toBe('')
    await page.choose('#files-field', join(folder, 'large.bin'))
    await shows(page, '#progress', /^1 file stored$/)
    const offsets = page.requested.flatMap((url) => /offset=(\d+)/.exec(url)?.[1] ?? [])
    expect(offsets).toEqual(['0', '8388608', '16777216', '19999999'])
    const saved = await page.saved(() => page.click('#hits .name'))
    expect(saved.bytes.equals(bytes)).toBe(true)
  })

  test('links to no node when it is served by a gateway, and has one word for health', async () => {
    const page = await openPage(await gatewayOf(await searchRing(1)))
    await shows(page, '#state', /^1 node, all healthy$/)
    await shows(page, '#nodes .well', /^healthy$/)
    expect(await page.evaluate("document.querySelectorAll('#nodes a').length")).toBe(0)
  })

  test('reports a failed peer and its own unresponsive node', async () => {
    const nodes = await searchRing(3)
    await put(nodes[0]!, 'gull.txt', 'gull')
    const page = await openPage(nodes[0]!.url)
    await shows(page, '#state', /^3 nodes, all healthy$/)
    const called = await text(page, `#nodes [href="${nodes[2]!.url}"]`)
    await nodes[2]!.node.kill()
    await shows(page, '#news', new RegExp(`${called}.* is down`))
    await shows(page, '#state', /1 not healthy$/)
    await finds(page, 'gull.txt')
    await nodes[0]!.node.kill()
    await shows(page, '#state', / is not responding/)
    await page.type('#words', 'tern')
    await shows(page, '#reason', /this node is not responding\. The files below are from an earlier search\.$/)
    expect(await names(page)).toEqual(['gull.txt'])
  })

  test('can be used with the keyboard alone', async () => {
    const [one] = await searchRing(1)
    for (const bird of ['gull', 'skua', 'tern']) await put(one!, `${bird}.txt`, `${bird} storm`)
    const page = await openPage(one!.url)
    await finds(page, 'gull.txt', 'skua.txt', 'tern.txt')
    await page.press('/')
    expect(await focused(page)).toBe('words')
    for (const letter of 'storm') await page.press(letter)
    await expect.poll(() => page.evaluate('document.querySelectorAll("mark").length')).toBe(3)
    await page.press('ArrowDown')
    const first = await focused(page)
    await page.press('ArrowDown')
    const second = await focused(page)
    expect(new Set([first, second, 'words']).size).toBe(3)
    const saved = await page.saved(() => page.press('Enter'))
    expect(saved.name).toBe(second)
    expect(saved.bytes.toString()).toBe(`${String(second).slice(0, 4)} storm`)
    await page.press('Tab')
    await page.press('Enter')
    await shows(page, '.copies', /\S/)
    // A new result must not move the focus.
    await put(one!, 'fulmar.txt', 'fulmar storm')
    await finds(page, 'fulmar.txt', 'gull.txt', 'skua.txt', 'tern.txt')
    expect(await focused(page)).toBe('Details')
    await page.press('Tab')
    await page.press('Enter')
    await page.press('Tab')
    await page.press('Enter')
    await expect.poll(() => page.evaluate('document.querySelector("dialog").open')).toBe(false)
    expect(await names(page)).not.toContain(second)
    await page.press('Home')
    await page.press('ArrowUp')
    expect(await focused(page)).toBe('words')
  })

  test('escapes names and snippets, makes no external requests and never scrolls sideways', async () => {
    const [one] = await searchRing(1)
    await put(one!, `${HOSTILE}/${HOSTILE}`, `storm ${HOSTILE}`)
    await put(one!, `${'x'.repeat(3000)}.txt`, `storm ${'y'.repeat(3000)}`)
    await put(one!, 'العاصفة \u202e.txt', 'storm العاصفة')
    const page = await openPage(`${one!.url}/?q=${encodeURIComponent('storm')}`)
    await expect.poll(() => page.evaluate('document.querySelectorAll("#hits li").length')).toBe(3)
    expect(await names(page)).toContain(HOSTILE)
    expect(await text(page, '#hits')).toContain(`storm ${HOSTILE}`)
    await page.resize(320, 640)
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(320)
    const small = `[...document.querySelectorAll('button, a, input, select, summary')]
      .filter((one) => one.offsetParent !== null && one.getBoundingClientRect().height < 44).map(({ id }) => id)`
    expect(await page.evaluate(small)).toEqual([])
    expect(await page.evaluate('[document.images.length, document.scripts.length]')).toEqual([0, 1])
    expect(page.problems).toEqual([])
    expect(page.requested.filter((url) => !url.startsWith(one!.url) && !url.startsWith('data:'))).toEqual([])
  })
})

test('a worker node serves no page', () => {
  const log = { info: () => undefined, warn: () => undefined, error: () => undefined }
  const pagesOf = (role: NodeRole) =>
    Object.keys(
      searchEdge({ REQUEST_TIMEOUT: 1 } as never, { dataDirectory: '', keyFile: '', url: '', role, log }).pages ?? {},
    )
  expect([pagesOf('hybrid'), pagesOf('gateway'), pagesOf('worker')]).toEqual([['/'], ['/'], []])
})

test('the page computes the same file ids as the server', () => {
  const tools = new PageTools(undefined as never, undefined as never)
  for (const path of ['a.txt', 'birds/ä😀~?.md', HOSTILE]) {
    expect(tools.fileId('uploads', path)).toBe(resourceId({ node: 'uploads', path }))
  }
})

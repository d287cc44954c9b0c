import { randomBytes } from 'node:crypto'
import { utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'
import { browser, hasBrowser } from '../../cli/support/browser.ts'
import { type BrowserPage, openPage } from '../../support/browser-session.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { searchRing } from '../support/search-ring.ts'

const POLL = { timeout: 30_000 }

async function shows(page: BrowserPage, selector: string, words: RegExp): Promise<void> {
  const text = () => page.evaluate(`document.querySelector('${selector}')?.textContent ?? ''`)
  await expect.poll(text, POLL).toMatch(words)
}

async function pageOnNode() {
  const { url } = (await searchRing(1))[0]!
  const page = await openPage(url)
  await shows(page, '#headline', /./)
  const place = (path: string): string => `${url}/api/files/${resourceId({ node: 'uploads', path })}`
  return {
    page,
    put: (path: string, body: string) => fetch(`${url}/api/files?path=${path}&overwrite=true`, { method: 'PUT', body }),
    read: async (path: string) => (await fetch(`${place(path)}/download`)).text(),
  }
}

/** Makes each part wait for `letThrough()`, either before it is sent or before the page sees its answer. */
function holdParts(page: BrowserPage, what: 'request' | 'answer'): Promise<unknown> {
  return page.evaluate(`{
    const { send, addEventListener } = XMLHttpRequest.prototype
    const opened = new Promise((resolve) => (window.letThrough = resolve))
    const hold = (work) => {
      window.held = (window.held ?? 0) + 1
      opened.then(work)
    }
    if ('${what}' === 'request') XMLHttpRequest.prototype.send = function (body) { hold(() => send.call(this, body)) }
    else {
      XMLHttpRequest.prototype.abort = function () { this.dispatchEvent(new Event('abort')) }
      XMLHttpRequest.prototype.addEventListener = function (type, listener) {
        addEventListener.call(this, type, type === 'load' ? () => hold(listener) : listener)
      }
    }
  }`)
}

async function holds(page: BrowserPage, count: number): Promise<void> {
  await expect.poll(() => page.evaluate('window.held'), POLL).toBe(count)
}

describe.skipIf(!hasBrowser)(`uploads on the DistriSearch page in ${browser}`, { timeout: 120_000 }, () => {
  test('of two files with one name, size and time, one is stored and the other needs confirmation', async () => {
    const { page, read } = await pageOnNode()
    const folder = temporaryFolder({ 'a/notes.txt': 'gull', 'b/notes.txt': 'tern' })
    const files = [join(folder, 'a/notes.txt'), join(folder, 'b/notes.txt')]
    for (const file of files) utimesSync(file, 1_700_000_000, 1_700_000_000)
    await page.choose('#files-field', ...files)
    await shows(page, '#progress', /^1 file stored, 1 not$/)
    await shows(page, '#transfers .unsent', /a different file with this name exists/)
    expect(['gull', 'tern']).toContain(await read('notes.txt'))
  })

  test('a file that another user stores meanwhile is replaced only after confirmation', async () => {
    const { page, put, read } = await pageOnNode()
    await holdParts(page, 'request')
    await page.choose('#files-field', join(temporaryFolder({ 'shared.txt': 'of ada' }), 'shared.txt'))
    await holds(page, 1)
    await put('shared.txt', 'of bob')
    await page.evaluate('letThrough()')
    await shows(page, '#transfers li', /a different file with this name exists/)
    // The user has agreed to replace only the file that was there.
    await put('shared.txt', 'of eve')
    await page.click('#transfers button')
    await shows(page, '#progress', /^0 files stored, 1 not$/)
    expect(await read('shared.txt')).toBe('of eve')
    await page.click('#transfers button')
    await shows(page, '#progress', /^1 file stored$/)
    expect(await read('shared.txt')).toBe('of ada')
  })

  test('Stop counts the files that it was too late for, and those that had not begun', async () => {
    const { page, read } = await pageOnNode()
    const names = [...'abcde'].map((name) => `${name}.txt`)
    const folder = temporaryFolder(Object.fromEntries(names.map((name) => [name, name])))
    await holdParts(page, 'answer')
    await page.choose('#files-field', ...names.map((name) => join(folder, name)))
    await holds(page, 3)
    await page.click('#stop')
    await page.evaluate('letThrough()')
    await shows(page, '#progress', /^3 files stored, 2 not$/)
    await shows(page, '#transfers li', /too late to stop: stored$/)
    expect(await read('a.txt')).toBe('a.txt')
  })

  test('Stop before the last part stores nothing', async () => {
    const { page, read } = await pageOnNode()
    const file = join(temporaryFolder(), 'large.bin')
    writeFileSync(file, randomBytes(1_500_000))
    await holdParts(page, 'answer')
    await page.choose('#files-field', file)
    await holds(page, 1)
    await page.click('#stop')
    await shows(page, '#transfers li', /Not uploaded: stopped/)
    expect(await read('large.bin')).toContain('there is no such file')
  })
})

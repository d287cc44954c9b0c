import { describe, expect, test } from 'vitest'
import { browser, hasBrowser } from '../../cli/support/browser.ts'
import { openPage, type BrowserPage } from '../../support/browser-session.ts'
import { joined, ring, type RingNode } from '../support/ring.ts'

const text = (page: BrowserPage, selector: string): Promise<unknown> =>
  page.evaluate(`document.querySelector(${JSON.stringify(selector)})?.textContent`)

const count = (page: BrowserPage, selector: string): Promise<unknown> =>
  page.evaluate(`document.querySelectorAll(${JSON.stringify(selector)}).length`)

/** Waits until the element's text matches. */
async function shows(page: BrowserPage, selector: string, words: RegExp): Promise<void> {
  await expect.poll(() => text(page, selector), { timeout: 20_000 }).toMatch(words)
}

async function has(page: BrowserPage, selector: string, number: number): Promise<void> {
  await expect.poll(() => count(page, selector), { timeout: 20_000 }).toBe(number)
}

async function coloursByName(page: BrowserPage): Promise<Record<string, string>> {
  const entries = `[...document.querySelectorAll('#members tr')]
    .map((row) => [row.cells[1].textContent, row.querySelector('circle').getAttribute('fill')])`
  return Object.fromEntries((await page.evaluate(entries)) as readonly [string, string][])
}

async function put(node: RingNode, key: string, value: string): Promise<void> {
  expect(await node.post({ type: 'PUT', key, value })).toEqual([200, {}])
}

describe.skipIf(!hasBrowser)(`the web page of a node in ${browser}`, { timeout: 120_000 }, () => {
  test('shows live updates of the ring, items and events', async () => {
    const [one, two] = await ring(2, { tokens: 3 })
    const page = await openPage(`${one!.url}/ui`)
    const { name } = one!.state().identity
    await shows(page, '#state', new RegExp(`^${name} at ${one!.url}\\. Nodes: 2\\.$`))
    expect(await page.evaluate('document.title')).toBe(`${name} · ring`)
    expect([await count(page, '#ring path'), await count(page, '#ring circle')]).toEqual([6, 6])
    expect(await page.evaluate("document.querySelector('#ring path').getTotalLength() > 1")).toBe(true)
    expect(await count(page, '#events tr')).toBe(2)
    const hrefs = "[...document.querySelectorAll('#members a')].map(({ href }) => href).sort()"
    expect(await page.evaluate(hrefs)).toEqual([`${one!.url}/ui`, `${two!.url}/ui`].sort())
    const shares =
      "[...document.querySelectorAll('#members td:nth-child(5)')].map((cell) => parseFloat(cell.textContent))"
    const [share, other] = (await page.evaluate(shares)) as readonly [number, number]
    expect(share + other).toBeCloseTo(100, 0)

    expect(await page.evaluate("document.getElementById('none').hidden")).toBe(false)
    await put(two!, 'bird', 'petrel')
    await shows(page, '#items tr', /^birdpetrel[0-9a-f]{40}$/)
    expect([await count(page, '#ring line'), await page.evaluate("document.getElementById('none').hidden")]).toEqual([
      1,
      true,
    ])
    await put(two!, 'bird', 'gull')
    await shows(page, '#items tr', /^birdgull/)

    await page.evaluate("document.getElementById('key').value = 'bird'")
    await page.click('#search button')
    await shows(page, '#place', /^bird is at position [0-9a-f]{40}$/)
    await shows(page, '#copies', /ownergull.*replicagull/)
    await has(page, '#ring line', 2)
    await page.click('#close')

    const three = await joined(one!, { tokens: 3 })
    await shows(page, '#state', /Nodes: 3/)
    await has(page, '#members tr', 3)
    await shows(page, '#events tr:first-child', new RegExp(`ADD.*${three.state().identity.name}`))
    expect([await count(page, '#ring path'), await count(page, '#ring circle')]).toEqual([9, 9])

    expect(await three.post(undefined, '/shutdown')).toEqual([200, {}])
    await has(page, '#members tr', 2)
    expect(await two!.post(undefined, '/shutdown')).toEqual([200, {}])
    await has(page, '#members tr', 1)
    await shows(page, '#events tr:first-child', /REMOVE/)
    await shows(page, '#state', /Nodes: 1/)
    expect(page.problems).toEqual([])
    await one!.node.stop()
    await shows(page, '#state', /^This node does not answer\. The data below is from .+\.$/)
    expect(await text(page, '#items tr')).toMatch(/^birdgull/)
    expect(await text(page, '#members td:nth-child(3)')).toBe('unknown')
  })

  test('shows every node and copy at any width, keeps colours, and keeps a lookup up to date', async () => {
    const nodes = await ring(6, { isNamed: true })
    const own = nodes[0]!
    const page = await openPage(`${own.url}/ui`)
    await has(page, '#members tr', 6)
    const colours = await coloursByName(page)
    expect(Object.keys(colours).sort()).toEqual(['n1', 'n2', 'n3', 'n4', 'n5', 'n6'])
    await put(own, 'bird', 'petrel')
    await page.type('#key', 'bird')
    await page.press('Enter')
    await shows(page, '#copies tr', /owner/)
    await put(own, 'bird', 'gull')
    await shows(page, '#copies', /gull/)

    const leaving = nodes[1]!
    expect(await leaving.post(undefined, '/shutdown')).toEqual([200, {}])
    await has(page, '#members tr', 5)
    expect(colours).toMatchObject(await coloursByName(page))
    // With five nodes, each is a replica or a fallback of every key.
    await nodes[5]!.node.kill()
    await shows(page, '#copies tr.silent', /no answer$/)
    await expect.poll(() => text(page, '#members'), { timeout: 20_000 }).toContain('n6not responding')
    const colourOf = (row: string) => page.evaluate(`getComputedStyle(document.querySelector('${row}')).color`)
    expect(await colourOf('#members .silent')).not.toBe(await colourOf('#members tr:not(.silent)'))
    for (const width of [390, 1280, 1920]) {
      await page.resize(width, 800)
      const cutBoxes = `[...document.querySelectorAll('.box:has(#members, #copies)')]
        .filter((box) => box.scrollWidth > box.clientWidth || box.scrollHeight > box.clientHeight).length`
      expect([width, await page.evaluate(cutBoxes)]).toEqual([width, 0])
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width)
    }

    const whileWaiting = await page.evaluate(`{
      document.getElementById('key').value = 'fish'
      document.getElementById('search').requestSubmit()
      document.getElementById('found').innerText
    }`)
    expect(whileWaiting).toMatch(/^fish\s+Asking the nodes…\s+Close$/)
    await shows(page, '#looked', /^As of /)
    await own.node.kill()
    await shows(page, '#looked', /^This node does not answer\. The copies above are from /)
  })

  test('pages through items 100 at a time and marks an unresponsive node', async () => {
    const [one, two] = await ring(2)
    for (let key = 0; key < 130; key++) await put(one!, `key ${key}`, 'v')
    const page = await openPage(`${one!.url}/ui`)
    await has(page, '#items tr', 100)
    await page.click('#next')
    await has(page, '#items tr', 30)
    await page.click('#first')
    await has(page, '#items tr', 100)
    await two!.node.kill()
    await shows(page, '#state', /1 of them is not responding\.$/)
    expect(await text(page, '#members')).toContain('not responding')
  })

  test('shows hostile keys, values and addresses as text and makes no external requests', async () => {
    const [one] = await ring(1)
    const hostile = '<img src=x onerror="document.title=1"></td></script><script>document.title=1</script>'
    await put(one!, hostile, hostile)
    await put(one!, 'x'.repeat(100_000), '\u202e\ud83d')
    const [event] = (await one!.look('/events')) as readonly object[]
    const added = { ...event, type: 'ADD', nodeId: 'e', name: 'Dodo', uri: 'http://127.0.0.1:9' }
    expect(await one!.post({ ...added, uri: 'javascript:document.title=1' }, '/events')).toEqual([
      400,
      expect.anything(),
    ])
    expect(await one!.post({ ...added, name: hostile }, '/events')).toEqual([400, expect.anything()])
    const page = await openPage(`${one!.url}/ui`)
    await has(page, '#items tr', 2)
    expect(await text(page, '#items')).toContain(hostile)
    expect(await text(page, '#items')).toContain('… (100000 characters)')
    expect(await page.evaluate('[document.images.length, document.scripts.length]')).toEqual([0, 1])
    const { name } = one!.state().identity
    expect(await page.evaluate('document.title')).toBe(`${name} · ring`)
    expect(page.problems).toEqual([])
    const elsewhere = (asked: string): boolean => !asked.startsWith(one!.url) && !asked.startsWith('data:')
    expect(page.requested.filter(elsewhere)).toEqual([])
    // Even injected markup could not run, because the content security policy allows only the page's own script.
    await page.evaluate(`document.body.insertAdjacentHTML('beforeend', ${JSON.stringify(hostile)})`)
    await expect.poll(() => page.problems.join('\n')).toContain('Content Security Policy')
    expect(await page.evaluate('document.title')).toBe(`${name} · ring`)
  })
})

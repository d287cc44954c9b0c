import { expect, test } from 'vitest'
import { RingPage } from '../../../systems/dht-kv/page/ring-page.ts'
import { NodesView } from '../../../systems/distrisearch/page/nodes-view.ts'

const element = (tag: string, ...contents: unknown[]) => ({ tag, contents, setAttribute() {}, append() {} })

/** The page's own origin, a node's URL, and whether the page links to the node. */
const CASES = [
  ['//127.0.0.1:7101', '//127.0.0.1:7101', true],
  ['//localhost:7101', '//127.0.0.1:7101', true],
  ['//127.0.0.1:7101', '//n1:7101', false],
] as const

test.each(CASES)('DistriSearch at %s links to the healthy node %s: %s', (origin, own, isLinked) => {
  const url = `https:${own}`
  const tools = { window: { location: { origin: `https:${origin}` } }, make: element, name: String, size: String }
  const fields = { tools, nodes: new Map([[url, {}]]), names: new Map(), isHeard: true }
  const view = Object.assign(Object.create(NodesView.prototype), fields)
  const row = JSON.stringify(view.rowOf({ name: 'n1', url, role: 'HYBRID', status: 'HEALTHY', files: 0, bytes: 0 }))
  expect(row.includes('"tag":"a"')).toBe(isLinked)
  expect(row).toContain('"healthy"')
})

test.each(CASES)('the DHT at %s links to the node %s: %s', (origin, own, isLinked) => {
  const page = Object.assign(Object.create(RingPage.prototype), {
    window: { location: { origin: `http:${origin}` } },
    page: { createElementNS: element },
    drawing: { sharesOf: () => [1] },
    colours: ['blue'],
    make: element,
    row: element,
  })
  const rows = JSON.stringify(page.memberRows([{ name: 'n1', uri: `http:${own}`, tokens: [] }], true))
  expect(rows.includes('"tag":"a"')).toBe(isLinked)
})

import { expect, test } from 'vitest'
import { role } from '../../index.ts'
import { sized } from '../support/extended.ts'
import { define, sweep } from './support.ts'
import * as store from './systems/order-store.mjs'

const deviceThat = (use, members: object = { crashes: true }) =>
  role({ start: () => ({}), actions: { order: (_device, draw) => void use(draw.unique()) }, ...members })
const reasonOf = async (roles, options = {}) => {
  const { verdict, reason } = await sweep(define(roles, options), 2)
  return reason ?? verdict
}
const remember = (id) => store.seen.add(id)

test.each([
  ['a Set', 'seen', remember],
  ['a number behind a function', 'handled', () => store.count()],
  ['a private field', 'ledger', (id) => store.book(id)],
  ['a proxy', 'observed', (id) => store.observe(id)],
])('%s of a plainly imported module that survives a crash gives no pass', async (_what, variable, use) => {
  expect(await reasonOf({ device: deviceThat(use) })).toMatch(
    new RegExp(`device uses the variable "${variable}".*survives a simulated crash.*node\\.import`),
  )
})

test.each([
  ['a constant', () => store.LIMITS.get('orders')],
  ['a table that is made once', () => store.lookUp()],
  ['a schema with caches', (id) => store.validate(id)],
])('%s is no shared state', async (_what, use) => {
  expect(await reasonOf({ device: deviceThat(use) })).toBe('ok')
})

test('a Set that each start clears is found too', async () => {
  const device = deviceThat(remember, { crashes: true, start: () => store.seen.clear() })
  expect(await reasonOf({ device })).toContain('"seen"')
})

test.each([
  ['a tab', { device: deviceThat(remember, { browser: 'default' }) }, 'crash or reload'],
  ['two nodes of a role', { device: deviceThat(remember, { count: 2 }) }, 'shared with another node'],
  ['two roles', { one: deviceThat(remember, {}), other: deviceThat(remember, {}) }, 'shared with another node'],
  ['one node that never restarts', { device: deviceThat(remember, {}) }, 'ok'],
  ['another role', { one: deviceThat(remember, {}), other: deviceThat(() => store.lookUp()) }, 'ok'],
])('state that %s can reach is judged by its harm', async (_who, roles, outcome) => {
  expect(await reasonOf(roles)).toContain(outcome)
})

test('what the test lists as shared is left alone', async () => {
  expect(await reasonOf({ device: deviceThat(remember) }, { shared: [store.seen] })).toBe('ok')
  expect(await reasonOf({ device: deviceThat(() => store.count()) }, { shared: [store.count] })).toBe('ok')
})

test('the same module passes with node.import', async () => {
  const start = (node) => node.import('./systems/order-store.mjs')
  const actions = { order: ({ seen }, draw) => void seen.add(draw.unique()) }
  const summary = await sweep(define({ device: role({ crashes: true, start, actions }) }), sized(3, 300))
  expect(summary.verdict).toBe('ok')
})

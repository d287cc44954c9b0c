import { expect, test, vi } from 'vitest'
import { copyBody } from '../../../service-checks/agent/entries/fetch-bodies.ts'
import { editSource } from '../../../service-checks/agent/loading/sources.ts'
import { parseSource } from '../../../service-checks/agent/parse-source.ts'

const sendEvent = (controller: ReadableStreamDefaultController): void => controller.enqueue(new Uint8Array([7]))

test.each([
  ['waits', { start: sendEvent }],
  ['never waits', { pull: sendEvent }],
])('a test can cancel a watched stream that %s', async (_, source) => {
  const cancel = vi.fn<() => void>()
  const response = new Response(new ReadableStream({ ...source, cancel }))
  expect(await copyBody(response)).toBeUndefined()
  const reader = response.body!.getReader()
  expect((await reader.read()).value).toEqual(new Uint8Array([7]))
  await reader.cancel()
  expect(cancel).toHaveBeenCalledOnce()
})

test.each([
  'var a=class{};export{a as Cron}',
  'export class Cron {}\n// no line break follows',
  'export { Cron, default } from "./other.js"',
  'const Cron = 1\nexport default{ Cron }',
  'module.exports = { Cron: 1 }',
])('the module %j hands over its exports, once and without moving a line', (source) => {
  const path = '/app/node_modules/croner/dist/croner.js'
  const edited = editSource(path, source)
  expect(parseSource(edited)).toBeDefined()
  expect(edited.split('\n').findIndex((line) => line.includes('wrapExports'))).toBe(source.split('\n').length)
  expect(editSource(path, edited)).toBe(edited)
})

test.each([
  ['fits', 'class TaskDeadline { exceeded() { return now() >= this.endTime } }', false],
  ['is not needed', 'class Other {}', false],
  ['lacks its pattern', 'class TaskDeadline {}', true],
  ['would not parse', "class TaskDeadline { text = 'now() >= this.endTime' }", true],
])('an edit that %s is reported only if it fails', (_, source, isReported) => {
  expect(editSource('/app/node_modules/vitest/dist/run.js', source).includes('reportUnsupported')).toBe(isReported)
})

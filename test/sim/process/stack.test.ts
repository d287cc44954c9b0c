import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { frameText, parseFrame, parseStack } from '../../../sim/process/stack.ts'
import { isOwnUrl, userFrame } from '../../../sim/process/user-frame.ts'

test.each([
  ['at check (/home/copy (1)/a.js:3:4)', '/home/copy (1)/a.js'],
  ['at /home/copy (1)/a.js:3:4', '/home/copy (1)/a.js'],
  ['at async file:///home/copy%20(1)/a.js?v=2:3:4', '/home/copy (1)/a.js'],
  ['at define (/home/a.cjs?import:3:4)', '/home/a.cjs'],
  ['at pays (twice) (/home/a:b/a.js:3:4)', '/home/a:b/a.js'],
  ['at new A (C:\\Program Files (x86)\\a.js:3:4)\r', 'C:\\Program Files (x86)\\a.js'],
  ['at file:///C:/100%/a.js:3:4', 'C:/100%/a.js'],
])('finds the location of user code in the stack frame %s', (line, file) => {
  const stack = `Error: at 10:30:00
    at eval (eval at f (/x.js:1:2), <anonymous>:1:1)
    at Array.map (<anonymous>)
    at emit (node:events:1:1)
    at g (C:\\app\\node_modules\\g.js:1:1)
    ${line}`
  expect(userFrame(Object.assign(new Error('thrown'), { stack }))).toBe(`${file}:3:4`)
})

test('parses every frame that it prints, and accepts any text', async () => {
  const frame = fc.record({
    name: fc.stringMatching(/^[\w.<>]{0,4}$/),
    file: fc.stringMatching(/^\/[a-c ():/%]{0,12}\.js$/),
    line: fc.nat(),
    column: fc.nat(),
    isAsync: fc.boolean(),
  })
  await fc.assert(
    fc.property(frame, fc.string(), (one, noise) => {
      expect(parseFrame(`    at ${frameText(one)}`)).toEqual(one)
      expect(parseStack(`at ${noise}:1:1`).length).toBeLessThanOrEqual(1)
    }),
    { seed: 1 },
  )
})

test.each([
  [new URL('../../../dist/sim/world.js', import.meta.url).href, true],
  ['file:///shop/server.js', false],
  ['/shop/100% off/server.js', false],
])('the script %s is a part of Petrel: %s', (url, isOwn) => {
  expect(isOwnUrl(url)).toBe(isOwn)
})

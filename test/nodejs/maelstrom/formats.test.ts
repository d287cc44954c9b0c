import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { withFuel } from '../../../nodejs/maelstrom/go-fuel.ts'
import { formatLine, type Line, parseLine } from '../../../nodejs/maelstrom/lines.ts'

test('a message with a 64-bit integer round-trips through parsing and formatting', async () => {
  await fc.assert(
    fc.property(fc.bigInt(-(2n ** 63n), 2n ** 64n), fc.jsonValue(), fc.string(), (integer, value, text) => {
      const others = JSON.stringify([value, `${text}${integer}`, `{"$integer":"${integer}"}`])
      const line = `{"src":"n0","dest":"n1","body":{"others":${others},"id":${integer}}}`
      expect(formatLine(parseLine(line) as Line)).toBe(`${line}\n`)
    }),
  )
})

test('parsing a line that is not a Maelstrom message returns an error message', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.json()), (line) => void expect(parseLine(line)).toMatch(/^the program/)),
  )
})

test('instrumenting a corrupt WebAssembly module either succeeds or throws a parse error', async () => {
  const sections = fc.array(fc.tuple(fc.constantFrom(0, 6, 7, 10), fc.uint8Array({ maxLength: 30 })))
  await fc.assert(
    fc.property(sections, (all) => {
      const bytes = Buffer.from([...Buffer.alloc(8), ...all.flatMap(([id, body]) => [id, body.length, ...body])])
      try {
        return withFuel(bytes).length >= 8
      } catch (error) {
        return /truncated|malformed integer/.test(String(error))
      }
    }),
  )
  expect(() => withFuel(Buffer.from('\0asm'))).toThrow('truncated')
})

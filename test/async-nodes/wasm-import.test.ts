import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../support/temp-folder.ts'
import { notesOf } from './support.ts'

const section = (id, ...bytes) => [id, bytes.length, ...bytes]
const name = (text) => [text.length, ...Buffer.from(text)]

/** (module (import "./glue.mjs" "next" (func (result i32))) (export "count" (func 0))) */
const COUNTER = Uint8Array.of(
  ...Buffer.from('\0asm\x01\0\0\0'),
  ...section(1, 1, 0x60, 0, 1, 0x7f),
  ...section(2, 1, ...name('./glue.mjs'), ...name('next'), 0, 0),
  ...section(7, 1, ...name('count'), 0, 0),
)

test('each node imports its own instance of a .wasm file, linked to its own modules', async () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'counter.wasm'), COUNTER)
  writeFileSync(join(folder, 'glue.mjs'), 'let calls = 0\nexport const next = () => ++calls')
  writeFileSync(
    join(folder, 'main.mjs'),
    "import * as wasm from './counter.wasm'\nconsole.log(wasm.count(), wasm.count())",
  )
  const start = (node) => node.import(join(folder, 'main.mjs'))
  expect(await notesOf({ first: start, second: start })).toEqual(['1 2', '1 2'])
})

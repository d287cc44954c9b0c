import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { menuItems } from '../../../nodes/coffee-shop/rows.ts'
import { decodeCells } from '../../../nodes/pipeline/batches/cells.ts'
import type { SendBatch } from '../../../nodes/pipeline/gateway/messages.ts'
import { MAX_BATCH_BYTES } from '../../../nodes/pipeline/gateway/protocol.ts'
import { AnswerFiles } from '../../../systems/pipeline/client/answer-files.ts'
import { TableSource } from '../../../systems/pipeline/client/table-source.ts'
import { InputReader } from '../../../systems/pipeline/tables/input-reader.ts'

test('splits rows over several batches to respect the size limit', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const menu = join(folder, 'menu_items.csv')
  const rows = Array.from({ length: 5_000 }, (_, id) => [String(id), `${id} ${'very '.repeat(400)}long`])
  writeFileSync(menu, ['item_id,item_name', ...rows.map((cells) => cells.join(','))].join('\n'))
  const source = new TableSource({
    session: 'one',
    tables: [menuItems],
    files: new Map([[menuItems.name, [menu]]]),
    reader: new InputReader(folder),
    rowsPerBatch: 1_000,
    answers: new AnswerFiles(join(folder, 'answers'), { answers: {} }, 1),
    publish: () => undefined,
    onProgress: () => undefined,
  })
  const batches: SendBatch[] = []
  await new Promise<void>((done) => {
    void source.start((message) => {
      const batch = message as SendBatch
      if (batch.rows.length > 0) batches.push(batch)
      else done()
      return true
    })
    source.receive({ type: 'session.opened' })
  })
  expect(batches.map(({ batch }) => batch)).toEqual(batches.map((_, place) => place))
  expect(Math.max(...batches.map(({ rows: { length } }) => length))).toBeLessThanOrEqual(MAX_BATCH_BYTES)
  expect(batches.flatMap((batch) => decodeCells(batch.rows, 2))).toEqual(rows)
})

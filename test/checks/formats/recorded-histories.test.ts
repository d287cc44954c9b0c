import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { readHistory } from '../../../checks/formats/read-history.ts'
import { check } from '../../../checks/linearizability/linearizable.ts'
import type { Model } from '../../../checks/model.ts'
import { casRegister } from '../../../checks/models/cas-register.ts'
import { kv } from '../../../checks/models/kv.ts'

/**
 * A folder of third-party histories. Each line of its `expected.tsv` holds a file name and `Ok` or `Illegal`. Histories
 * under `etcd` use a compare-and-set register; the others use a key-value map.
 */
const folder = process.env['PETREL_HISTORIES'] ?? ''

describe.skipIf(folder === '')('recorded histories', () => {
  test('get their expected verdicts', () => {
    const [, ...rows] = readFileSync(join(folder, 'expected.tsv'), 'utf8').trim().split('\n')
    const expected = rows.map((row) => row.split('\t') as [string, string])
    const found = expected.map(([file]) => {
      const model: Model = file.startsWith('etcd') ? casRegister : kv
      const { verdict } = check(readHistory(readFileSync(join(folder, file), 'utf8'), model.name), model)
      return [file, { ok: 'Ok', violated: 'Illegal', unknown: 'Unknown' }[verdict]]
    })
    expect(found).toEqual(expected)
    expect(found.length).toBeGreaterThan(0)
  })
})

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { CheckWork } from '../../../commands/check/in-worker.ts'
import { checkQuickly } from '../../../commands/check/quickly.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const HISTORY = `{:process 0 :type :invoke :f :write :value 1}
{:process 0 :type :ok :f :write :value 1}
`

function workOn(content: string | Uint8Array): CheckWork {
  const path = join(temporaryFolder({}), 'history.edn')
  writeFileSync(path, content)
  return { paths: [path], options: { model: 'register' }, style: PLAIN }
}

test('a small file is checked without a worker', async () => {
  expect(await checkQuickly(workOn(HISTORY))).toMatchObject({ code: 0 })
})

test('a compressed file, which may expand to any size, is left to a worker whatever its name', async () => {
  expect(await checkQuickly(workOn(gzipSync(HISTORY)))).toBeUndefined()
})

import { mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, test } from 'vitest'
import { coffeeShopSystem } from '../../../systems/coffee-shop/system.ts'
import { openUnfinished, publish } from '../../../systems/pipeline/client/unfinished.ts'
import { writeAnswers } from '../../../systems/pipeline/write-answers.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

test('an unfinished session is resumed, but not if its client crashed after it had published the results', () => {
  const results = temporaryFolder()
  const first = openUnfinished(results, 'sales')
  expect(openUnfinished(results, 'sales')).toMatchObject({ session: first.session, isResumed: true })

  mkdirSync(first.answers)
  publish(first)
  const second = openUnfinished(results, 'sales')
  expect(second.isResumed).toBe(false)
  expect(readdirSync(results).sort()).toEqual([basename(first.folder), `${basename(second.folder)}.unfinished`].sort())
})

test('a failure while the answers are written leaves those of the earlier run, and none of its own', async () => {
  const folder = temporaryFolder()
  const firstAnswer = (): string => readFileSync(join(folder, 'query_1.csv'), 'utf8')
  await writeAnswers(folder, coffeeShopSystem, { query_1: [['earlier', '80.0']] })
  const failing = {
    [Symbol.iterator]: (): never => {
      throw new Error('ENOSPC')
    },
  }
  const later = { query_1: [['later', '90.0']] }
  await expect(writeAnswers(folder, coffeeShopSystem, { ...later, query_3: failing })).rejects.toThrow('ENOSPC')
  expect(firstAnswer()).toContain('earlier')
  expect(readdirSync(folder)).toHaveLength(5)

  await writeAnswers(folder, coffeeShopSystem, later)
  expect(firstAnswer()).toContain('later')
})

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { ROOT } from '../support/compiler.ts'

test('the workflow runs every part of .ci/run', () => {
  const workflow = parse(readFileSync(join(ROOT, '.github/workflows/ci.yml'), 'utf8'))
  const parts: string[] = workflow.jobs.check.strategy.matrix.part
  expect(readFileSync(join(ROOT, '.ci/run'), 'utf8')).toContain(`PARTS=(${parts.join(' ')})`)
})

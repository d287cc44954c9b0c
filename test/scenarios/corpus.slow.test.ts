import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { loadCatalogue } from '../../runner/project/catalogue.ts'
import { keptRun } from '../../commands/failures/corpus.ts'
import { readCorpus } from '../../runner/project/corpus-file.ts'
import { ROOT } from '../support/compiler.ts'
import { sample } from '../support/extended.ts'

/** Regression runs that once exposed a bug in the built-in systems. Add one with `petrel corpus add TOKEN --why …`. */
const path = join(ROOT, 'petrel.corpus.jsonl')

describe('the regression corpus of the built-in systems', () => {
  for (const line of sample(readCorpus(path), 8)) {
    test(`line ${line.line}, ${line.entry.scenario}: ${line.entry.why}`, async () => {
      const { outcome, result } = keptRun(await loadCatalogue(undefined), path, line)
      expect({ outcome, violations: result.violations, events: result.events }).toMatchObject({
        outcome: 'as expected',
      })
    })
  }
})

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { editedSolution } from '../../labs/mistakes.ts'
import { pack } from './archive.ts'
import { type Build, mustRun } from './petrel.ts'

export const GRADE = 'lab grade kv class --stage basic,duplicates --seed 77 --jobs 1'

/** A submission that fails one stage, with its saved failure and its grades. */
export function makeLab(build: Build, release: string): void {
  const folder = join(release, 'lab')
  mkdirSync(join(folder, 'class', 'student'), { recursive: true })
  writeFileSync(join(folder, 'class', 'student', 'kv.ts'), editedSolution('kv', { 'seq !== lastSeq': 'true' }))
  const report = mustRun(build, folder, 'lab test kv class/student --stage duplicates', { exits: 1 })
  writeFileSync(join(folder, 'replay.txt'), /npx petrel (replay .*) --watch/.exec(report)![1]!)
  writeFileSync(join(folder, 'grades.json'), mustRun(build, folder, GRADE))
  pack(folder)
}

import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findOthersInCommand } from '../../../service-checks/agent/programs/commands.ts'
import { ROOT } from '../../support/compiler.ts'

const PATH = join(ROOT, 'node_modules', '.bin')

test.each([
  ['NODE_ENV=test vitest run 2>&1', []],
  ['cd api && node seed.js && npm run e2e -- -t "a && b; c"', []],
  ["cross-env A='x y' ./node_modules/.bin/jest", []],
  ['tsc && ./node_modules/.bin/dbmate up && vitest', ['tsc', 'dbmate']],
  ['env-cmd vitest', ['env-cmd']],
  ['curl -X POST "$HOOK"; vitest run', ['curl']],
  ['vitest run | tee log || ./report.sh', ['tee', 'report.sh']],
  ['TOKEN="$(vault read key)" vitest', ['vault']],
  ['bash -c "curl example"', ['bash']],
])('the script %s has the other programs %j', (script, programs) => {
  expect(findOthersInCommand(['sh', '-c', script], PATH)).toEqual(programs)
})

test.each([
  [[process.execPath, '--test'], []],
  [['env', 'CI=1', 'npm', 'test'], []],
  [['cmd.exe', '/d', '/s', '/c', '"vitest run && curl example"'], ['curl']],
  [['make', 'test'], ['make']],
  [['bash', 'test.sh'], ['bash']],
])('the command %j has the other programs %j', (command, programs) => {
  expect(findOthersInCommand(command, PATH)).toEqual(programs)
})

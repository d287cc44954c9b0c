import { expect, test } from 'vitest'
import { readCompose } from '../../commands/service/compose.ts'
import { temporaryFolder } from '../support/temp-folder.ts'

test('an override file replaces what it tags with !override, and removes what it tags with !reset', () => {
  const folder = temporaryFolder({
    'compose.yaml': `services:
      db: { ports: ["5433:5432"], environment: &shared [A=1, B=2] }
      cache: { ports: ["6379:6379"], environment: *shared }
      queue: { ports: ["5672:5672"], environment: *shared }
      mail: { image: mail }`,
    'compose.override.yaml': `services:
      db: { ports: !override ["5544:5432"], environment: { A: !reset null } }
      cache: { ports: !reset [], environment: !reset null }
      queue: { ports: ["5673:5672"] }
      mail: !reset null`,
  })
  expect(readCompose([folder], {}).map(({ name, ports, env }) => [name, ports, env])).toEqual([
    ['db', ['5544'], { B: '2' }],
    ['cache', [], {}],
    ['queue', ['5672', '5673'], { A: '1', B: '2' }],
  ])
})

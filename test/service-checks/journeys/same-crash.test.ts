import { expect, test } from 'vitest'
import { hasSameCause, type StateFinding } from '../../../service-checks/journeys/check/same-cause.ts'

function crash(shape: string, source: string) {
  const trial = { kind: 'lose', step: { name: 'api -> mail: POST /send', source }, calls: [] }
  const finding = {
    id: `crash: api: ${shape}`,
    check: 'crash',
    symptom: { kind: 'crash', shape },
    trial,
    differences: [],
  }
  return { finding, routes: [shape], depth: 0 } as unknown as StateFinding
}

test.each([
  ['mail.js:9', true],
  ['mail.js:20', false],
])('a crash after a fault at mail.js:9 has the cause of one with another message at %s: %s', (source, isSame) => {
  expect(hasSameCause(crash('Too Many Requests', 'mail.js:9'), crash('Service Unavailable', source))).toBe(isSame)
})

import { expect, test } from 'vitest'
import { compareValues } from '../../../service-checks/search/explain/excused-values.ts'

test.each([
  ['"paid"', '"open"', { now: '"paid"', serial: '"open"' }],
  ['{"id":1,"name":"Ann"}', '{"id":1,"name":"Bob"}', { now: '{name: "Ann", …}', serial: '{name: "Bob", …}' }],
  ['"x7Kq92"', '"open"', { now: '"…"', serial: '"open"' }],
  ['{"password":"horse"}', undefined, { now: '{password: "…"}', serial: undefined }],
])('a guess shows %s instead of %s without any credential', (now, serial, values) => {
  expect(compareValues({ table: 'db/users', now, serial })).toEqual(values)
})

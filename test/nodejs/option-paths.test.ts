import { join } from 'node:path'
import { expect, test } from 'vitest'
import { specOf } from '../../nodejs/program-options.ts'
import { project } from './support/programs.ts'

function specFromTestFile(folder: string, options: Parameters<typeof specOf>[1]): ReturnType<typeof specOf> {
  const call = Object.assign(new Error('called'), { stack: `Error\n    at ${join(folder, 'test/api.test.ts')}:1:1` })
  return specOf(join(folder, 'api.ts'), options, call)
}

test('paths in options may be relative to the test file, like the entry file', () => {
  const folder = project({ 'api.ts': '', 'test/fake.ts': '', 'test/.env.test': 'NAME=test' })
  const options = { modules: { mailer: './fake.ts' }, commands: { git: './fake' }, preload: ['./fake.ts'] }
  expect(specFromTestFile(folder, { ...options, envFile: '.env.test' })).toMatchObject({
    modules: new Map([['mailer', join(folder, 'test/fake.ts')]]),
    commands: new Map([['git', join(folder, 'test/fake.ts')]]),
    preload: ['/app/test/fake.ts'],
    environment: { NAME: 'test' },
  })
})

test("a path that exists in both places is the project's", () => {
  const folder = project({ 'api.ts': '', 'fake.ts': '', 'test/fake.ts': '' })
  const { modules } = specFromTestFile(folder, { modules: { mailer: './fake.ts' } })
  expect(modules.get('mailer')).toBe(join(folder, 'fake.ts'))
})

import { expect, test } from 'vitest'
import { writeFiles } from '../support/temp-folder.ts'
import { petrel, petrelJson } from './support/petrel.ts'
import { freshProject } from './support/projects.ts'

/** A project whose only property fails while `condition` is true. */
function failingWhile(condition: string): string {
  const folder = freshProject()
  writeFiles(folder, {
    'petrel.config.ts': `
      import { existsSync } from 'node:fs'
      import { defineScenario, inHistory } from 'petrel'
      const idle = () => ({ start: () => ({}), onMessage() {} })
      let checks = 0
      const properties = [inHistory('p', () => (${condition} ? { summary: 'wrong' } : undefined))]
      export default { scenarios: [defineScenario({ name: 'leaky', protocol: {}, server: idle, client: idle, operation: () => null, properties })] }`,
  })
  return folder
}

const RUN = ['run', '--runs', '2', '--jobs', '1', '--no-shrink']

test('replay and shrink report a violation that depends on the host as non-determinism', () => {
  const folder = failingWhile(`!existsSync('other-host')`)
  const { token } = petrelJson(folder, RUN).failures[0]
  writeFiles(folder, { 'other-host': '' })
  for (const command of ['replay', 'shrink']) {
    const { status, stdout, stderr } = petrel(folder, [command, token])
    expect(stdout + stderr).toMatch(/not deterministic: the violation disappeared/i)
    expect(status).toBe(3)
  }
})

test('a sweep reports a violation that does not repeat as non-determinism', () => {
  const { status, stdout } = petrel(failingWhile('++checks === 2'), RUN)
  expect(stdout).toContain('NOT DETERMINISTIC leaky')
  expect(status).toBe(3)
})

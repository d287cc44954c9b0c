import { expect, test } from 'vitest'
import { spawnSync } from '../support/child-process.ts'
import { paymentProject } from '../service-checks/script/project.ts'

test('a service test passes where pending deprecations are errors', () => {
  const cwd = paymentProject({
    'api.cjs': `require('http').createServer((_, response) => response.end('ok')).listen(80)`,
    'test.js': `import { simulation } from 'petrel/testing'
      await simulation({ services: { api: { run: './api.cjs' } }, runs: 1 }, () => fetch('http://api'))`,
  })
  const flags = ['--pending-deprecation', '--throw-deprecation']
  const { status, stderr } = spawnSync(process.execPath, [...flags, 'test.js'], { cwd, encoding: 'utf8' })
  expect(stderr).not.toContain('Deprecation')
  expect(status).toBe(0)
})

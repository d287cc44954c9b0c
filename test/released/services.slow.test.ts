import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { createWorkspace } from '../docs/workspace.ts'
import { spawnSync } from '../support/child-process.ts'
import { compile } from '../support/compiler.ts'
import { POSTGRES_BINS, REDIS_BIN } from '../support/databases.ts'
import { distinctReleasesWith, releasesWith, SOURCE_FILES, unpacked } from './support/releases.ts'

const hasDatabases = POSTGRES_BINS.length > 0 && REDIS_BIN !== ''
const TIMEOUT_MS = 600_000

describe.each(releasesWith('services'))('script tests from %s', { timeout: TIMEOUT_MS }, (release) => {
  function project(): string {
    const { folder, remove } = createWorkspace([])
    onTestFinished(remove)
    cpSync(unpacked(release, 'services'), folder, { recursive: true })
    return folder
  }

  function node(line: string, exitCode = 0): string {
    const env = { ...process.env, PETREL_POSTGRES_BIN: POSTGRES_BINS[0], PETREL_REDIS_BIN: REDIS_BIN }
    const options = { cwd: project(), env, encoding: 'utf8', timeout: TIMEOUT_MS } as const
    const { status, stdout, stderr } = spawnSync(process.execPath, line.split(' '), options)
    if (status !== exitCode) throw new Error(`${line} exited with ${status}:\n${stdout}${stderr}`)
    return stdout
  }

  test.runIf(distinctReleasesWith('services', SOURCE_FILES).includes(release))('type-check', () => {
    expect(compile('-p', join(project(), 'tsconfig.json'))).toEqual([])
  })

  test('inject the faults of their regression tokens under vitest', () => {
    expect(node(`node_modules/vitest/vitest.mjs run -t ${hasDatabases ? '.' : 'http|file'}`)).toContain('passed')
  })

  test.runIf(hasDatabases)('inject them under node:test', () => {
    expect(node('node_modules/jiti/lib/jiti-cli.mjs node-runner.ts')).toContain('pass 2')
  })

  test('reproduce a token on the command line', () => {
    const report = node('node_modules/petrel/dist/cli.js replay tokens/http-two-faults.token --json', 1)
    const { outcome, faults } = JSON.parse(report)
    expect(outcome).toBe('reproduced')
    expect(faults).not.toEqual({})
  })
})

import { describe, expect, test } from 'vitest'
import { petrel } from '../cli/support/petrel.ts'
import { ASYNC_SCENARIOS } from './support/make-async.ts'
import { releasesWith, unpackedProject } from './support/releases.ts'

describe.each(releasesWith('async'))('a token of async nodes from %s', (release) => {
  const replay = (file: string, FIXED = '') => {
    const args = ['replay', `tokens/${file}.token`, '--json']
    const { status, stdout } = petrel(unpackedProject(release, 'async'), args, { FIXED })
    return { status, ...JSON.parse(stdout) }
  }

  test.each(ASYNC_SCENARIOS.flatMap((name) => [name, `${name}-unshrunk`]))('%s reproduces its failure', (file) => {
    expect(replay(file)).toMatchObject({ status: 1, outcome: 'reproduced' })
  })

  test.each(ASYNC_SCENARIOS)('%s passes once the bug is fixed', (file) => {
    expect(replay(file, '1')).toMatchObject({ verdict: 'ok' })
  })
})

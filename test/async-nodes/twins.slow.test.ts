import { describe, expect, test } from 'vitest'
import { sized } from '../support/extended.ts'
import { sweep } from './support.ts'
import { TWINS } from './systems/twins.mjs'

/** With the later passes, the full size is over 1,000 runs. */
const FIRST_PASS_RUNS = sized(20, 450)

describe.each(Object.entries(TWINS))('%s', (_name, [summary, create]) => {
  test('a default sweep finds it', async () => {
    const { failures } = await sweep(create(true), 100)
    expect(failures[0]?.violation.summary).toMatch(summary)
  })

  test('its correct twin passes', async () => {
    const { verdict, failures } = await sweep(create(false), FIRST_PASS_RUNS)
    expect(failures.map(({ seed, violation }) => `${seed}: ${violation.summary}`)).toEqual([])
    expect(verdict).toBe('ok')
  })
})

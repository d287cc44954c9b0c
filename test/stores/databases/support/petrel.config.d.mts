import type { Scenario } from '../../../../index.ts'
import type { PostgresOptions } from '../../../../runner/testing/index.ts'

export function counter(options?: PostgresOptions): Scenario

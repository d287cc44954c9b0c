import type { RunResult } from '../../../../index.ts'

export function storms(name: string, seeds: readonly number[]): Promise<readonly RunResult[]>

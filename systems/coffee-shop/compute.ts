import { Tally } from '../../nodes/coffee-shop/tally.ts'
import type { Spelling } from '../pipeline/tables/spelling.ts'
import { readAll } from '../pipeline/compute.ts'
import type { ComputedAnswers } from '../pipeline/pipeline-system.ts'

export interface Computed extends Omit<ComputedAnswers, 'answers'> {
  readonly tally: Tally
}

/** Reads a folder's tables into a tally. */
export async function compute(folder: string, spelling: Spelling = {}, signal?: AbortSignal): Promise<Computed> {
  const tally = new Tally()
  return { tally, ...(await readAll(tally, folder, spelling, signal)) }
}

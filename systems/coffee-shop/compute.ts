import { Tally } from '../../nodes/coffee-shop/tally.ts'
import type { InputRules, Reading } from '../pipeline/tables/input-reader.ts'
import { readAll } from '../pipeline/compute.ts'
import type { ComputedAnswers } from '../pipeline/pipeline-system.ts'

export const INPUT_RULES: InputRules = { instants: ['created_at'] }

export interface Computed extends Omit<ComputedAnswers, 'answers'> {
  readonly tally: Tally
}

/** Reads a folder's tables into a tally. */
export async function compute(folder: string, reading: Reading = {}, signal?: AbortSignal): Promise<Computed> {
  const tally = new Tally()
  return { tally, ...(await readAll(tally, folder, reading, INPUT_RULES, signal)) }
}

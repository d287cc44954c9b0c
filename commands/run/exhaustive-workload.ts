import { existsSync } from 'node:fs'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { isNestedTooDeep, MOST_CONFIGURATION_BYTES, readText } from '../../runtime/text/read-text.ts'
import type { PlainData } from '../../sim/machine/machine.ts'

/** Each operation multiplies the runs of a model check, so no search finishes with more. */
const MAX_OPERATIONS = 100
const EXAMPLE = `'[{"action":"put","key":"x","value":"1"},{"action":"get","key":"x"}]'`

/** Parses the value of `--workload`, which is a JSON array or the path of a file with one. */
export function readWorkload(given: string): readonly PlainData[] {
  const isInline = given.trimStart().startsWith('[')
  if (!isInline && !existsSync(given)) throw badWorkload(`there is no file ${given}`)
  const text = isInline ? given : readText(given, MOST_CONFIGURATION_BYTES)
  if (text.includes('\0')) throw badWorkload(`${given} is not encoded as UTF-8`)
  if (isNestedTooDeep(text)) throw badWorkload('it is nested too deeply')
  const inputs = parseJson(text)
  if (!Array.isArray(inputs) || inputs.length === 0) throw badWorkload('it lists no operation')
  if (inputs.length > MAX_OPERATIONS)
    throw badWorkload(`it has ${inputs.length} operations, and the limit is ${MAX_OPERATIONS}`)
  return inputs as readonly PlainData[]
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw badWorkload(`it is not JSON (${(error as Error).message})`)
  }
}

function badWorkload(problem: string): UsageError {
  return new UsageError('bad-option', `--workload: ${problem}. Give the inputs of the operations, such as ${EXAMPLE}.`)
}

import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson } from '../../runner/terminal/output.ts'
import type { PipelineEntry } from '../../systems/pipeline/pipeline-system.ts'
import { counted } from './counted.ts'
import { untilInterrupted } from './until-interrupted.ts'
import { quoted } from '../../reports/text/quoted.ts'

export interface DataOptions {
  readonly seed: number
  readonly out: string
  readonly json?: boolean
  /** The size option, whose name depends on the pipeline. */
  readonly [size: string]: unknown
}

/** Generates synthetic input for a data pipeline. */
export function dataCommand(entry: PipelineEntry, options: DataOptions): Promise<number> {
  const { seed, out, json } = options
  return untilInterrupted(async (signal) => {
    const { makeData } = await entry.load()
    const size = options[entry.data.size.option] as number
    const written = await makeData({ folder: out, size, seed, signal })
    if (json === true) printJson({ schema: 1, command: 'data', folder: out, written: Object.fromEntries(written) })
    else {
      print([...written].map(([entity, rows]) => counted('wrote', rows, entity)).join('\n'))
      print(`Next: petrel compute ${entry.name} --data ${quoted(out)} --results answers`)
    }
    return ExitCode.pass
  })
}

import { Option } from 'commander'
import { parseCount } from '../runner/terminal/arguments.ts'
import { UsageError } from '../sim/validation/usage-error.ts'
import type { PipelineEntry, PipelineFlag, QuerySettings } from '../systems/pipeline/pipeline-system.ts'
import type { Reading } from '../systems/pipeline/tables/input-reader.ts'
import { AS_WRITTEN, formatIn } from '../systems/pipeline/tables/local-zone.ts'

/** The options that say how to read the input files of any pipeline. */
export interface InputOptions {
  readonly decimals?: Reading['number']
  readonly dates?: Reading['time']
  readonly maxRejected?: number
  readonly allowIdenticalFiles?: boolean
  readonly timeZone?: string
}

/** The options that decide what would otherwise stop a pipeline. */
export function decidingOptions(prefix = ''): readonly Option[] {
  const maxRejected = new Option(
    '--max-rejected <percent>',
    `${prefix}Largest share of invalid rows in an input file (default: 5)`,
  )
  const timeZone = new Option(
    '--time-zone <zone>',
    `${prefix}Local zone, such as America/Toronto, if the times in the input files name different zones; or ${AS_WRITTEN}`,
  )
  return [
    maxRejected.argParser(parseCount('--max-rejected', 0, 100)),
    new Option('--allow-identical-files', `${prefix}Count input files that have the same rows`),
    timeZone.argParser(parseTimeZone),
  ]
}

function parseTimeZone(text: string): string {
  try {
    if (text !== AS_WRITTEN) formatIn(text)
    return text
  } catch (cause) {
    const expected = `expected a zone such as America/Toronto or UTC, or ${AS_WRITTEN}`
    throw new UsageError('bad-option', `--time-zone ${text}: ${expected}.`, { cause })
  }
}

export function readingOf(entry: PipelineEntry, options: InputOptions): Reading {
  return {
    number: options.decimals,
    time: options.dates,
    flags: flagsIn(entry, options),
    maxRejectedPercent: options.maxRejected,
    allowsIdenticalFiles: options.allowIdenticalFiles,
    timeZone: options.timeZone,
  }
}

export function flagOption({ option, about }: PipelineFlag, prefix = ''): Option {
  return new Option(`--${option}`, `${prefix}${about}`)
}

/** The columns of the flags that were given. */
function flagsIn({ flags = [] }: PipelineEntry, options: object): ReadonlySet<string> {
  const given = flags.filter((flag) => (options as Record<string, unknown>)[flagOption(flag).attributeName()] === true)
  return new Set(given.map(({ column }) => column))
}

/** The query settings that were passed on the command line. */
export function settingsIn({ settings = [] }: PipelineEntry, options: object): QuerySettings {
  const names = new Set(settings.map(({ flags }) => new Option(flags).attributeName()))
  return Object.fromEntries(Object.entries(options).filter(([name]) => names.has(name)))
}

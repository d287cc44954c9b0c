import { Option } from 'commander'
import type { PipelineEntry, PipelineFlag, QuerySettings } from '../systems/pipeline/pipeline-system.ts'

export function flagOption({ option, about }: PipelineFlag, prefix = ''): Option {
  return new Option(`--${option}`, `${prefix}${about}`)
}

/** The columns of the flags that were given. */
export function flagsIn({ flags = [] }: PipelineEntry, options: object): ReadonlySet<string> {
  const given = flags.filter((flag) => (options as Record<string, unknown>)[flagOption(flag).attributeName()] === true)
  return new Set(given.map(({ column }) => column))
}

/** The query settings that were passed on the command line. */
export function settingsIn({ settings = [] }: PipelineEntry, options: object): QuerySettings {
  const names = new Set(settings.map(({ flags }) => new Option(flags).attributeName()))
  return Object.fromEntries(Object.entries(options).filter(([name]) => names.has(name)))
}

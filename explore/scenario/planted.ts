import type { PlantedBug, Scenario, Settings } from './scenario.ts'

/** Planted bugs and controls of a scenario, by id. */

/** The name that a scenario's planted bugs are listed under. */
export function systemOf({ system, name }: Scenario): string {
  return system ?? name
}

/** All ids that `--bug` takes: planted bugs, then controls. */
export function plantedIds({ bugs = [], controls = [] }: Scenario): readonly string[] {
  return [...bugs, ...controls].map(({ id }) => id)
}

/** The scenario's default settings, with the given planted bug or control enabled. */
export function settingsWithBug({ defaults, controls = [] }: Scenario, id?: string): Settings {
  if (id === undefined) return defaults
  const { settings } = controls.find((control) => control.id === id) ?? {}
  return { ...defaults, bug: id, ...settings }
}

/** Whether only long runs can find a bug. */
export function needsLongRuns(bug: PlantedBug | undefined): boolean {
  return bug?.violates === 'bounded'
}

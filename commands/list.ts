import { plantedIds, systemOf } from '../explore/scenario/planted.ts'
import { listDocument } from '../reports/documents/json.ts'
import { quoted } from '../reports/text/quoted.ts'
import { columnsOf, colours } from '../reports/text/style.ts'
import { wrap } from '../reports/text/text.ts'
import { plural } from '../reports/text/words.ts'
import type { Scenario } from '../explore/scenario/scenario.ts'
import type { ChalkInstance } from 'chalk'
import { loadCatalogue } from '../runner/project/catalogue.ts'
import { print, printJson } from '../runner/terminal/output.ts'
import { styleFor } from '../runner/terminal/style-for.ts'

/** Lists the scenarios with their planted bugs and controls. */
export async function listCommand(options: { readonly config?: string; readonly json?: boolean }): Promise<number> {
  const { scenarios } = await loadCatalogue(options.config)
  if (options.json === true) printJson(listDocument(scenarios))
  else print(scenarios.map((scenario) => entry(scenario, colours(styleFor(process.stdout)))).join('\n'))
  return 0
}

function entry(scenario: Scenario, colour: ChalkInstance): string {
  const { name, about, defaults, bugs = [], controls = [] } = scenario
  const { nodes, clients, operations, durationMs } = defaults
  const size = `Defaults: ${plural(nodes, 'node')}, ${plural(clients, 'client')}, ${plural(operations, 'operation')}, ${durationMs / 1000} s of simulated time per run`
  const width = Math.max(5, ...plantedIds(scenario).map((id) => id.length))
  const line = (id: string, words: string) =>
    wrap(`    ${id.padEnd(width)} ${words}`, columnsOf(styleFor(process.stdout)), width + 5)
  const planted = bugs.flatMap(({ id, about: change, rarity }) => line(id, `${change} (${rarity})`))
  const harmless = controls.flatMap(({ id, about: change }) => line(id, change))
  return [
    colour.bold(name),
    ...wrap(`  ${about}`, columnsOf(styleFor(process.stdout)), 2),
    `  ${size}`,
    ...(planted.length === 0
      ? []
      : [`  Planted bugs in ${systemOf(scenario)} (petrel run ${quoted(name)} --bug ID):`, ...planted]),
    ...(harmless.length === 0 ? [] : ['  Controls (harmless changes that must still pass):', ...harmless]),
    '',
  ].join('\n')
}

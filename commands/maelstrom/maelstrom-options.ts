import type { Command } from 'commander'
import { addLocalOptions, type RunOptions } from '../run/run-options.ts'
import { addReportOptions, addSweepOptions, examples } from '../shared-options.ts'

/** The options of `petrel maelstrom`. */
export interface MaelstromRunOptions extends RunOptions {
  readonly topology?: string
  readonly consistency?: string
}

export function addMaelstrom(program: Command): Command {
  const maelstrom = program
    .command('maelstrom')
    .description('Simulate a Maelstrom program under a Maelstrom workload')
    .addHelpText(
      'after',
      examples(
        'maelstrom test -w echo --bin ./node.wasm --node-count 1 --time-limit 10',
        'maelstrom broadcast ./server.ts --nodes 5 --runs 100',
      ),
    )
    .showHelpAfterError("See petrel maelstrom --help. For Maelstrom's own options, use petrel maelstrom test.")
    .argument('<workload>', 'echo, unique-ids, broadcast, g-set, g-counter, pn-counter, kafka, lin-kv, txn-…')
    .argument('<program>', 'Program that each node runs, e.g. ./server.ts')
    .argument('[args...]', 'Arguments for the program; put them after --')
    .option('--topology <name>', 'Broadcast topology: grid, line, total, tree, tree3 or tree4 (default: grid)')
    .option('--consistency <level>', 'Isolation level for transaction workloads (default: strict-serializable)')
  addSweepOptions(maelstrom)
  addReportOptions(maelstrom)
  addLocalOptions(maelstrom)
  return maelstrom
}

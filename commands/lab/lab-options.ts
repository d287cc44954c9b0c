import { type Command, Option } from 'commander'
import { parseCount, parseNames, parseSeedUpTo } from '../../runner/terminal/arguments.ts'
import { parseDuration } from '../../sim/validation/duration.ts'
import { end, examples, HOUR_MS, jsonOption } from '../shared-options.ts'

const LAB = 'kv, raft, or the folder of your own lab'
const NOT_A_SANDBOX = `
This runs the submitted code with your permissions. It is not a sandbox:
grade code that you do not trust in a disposable container or virtual machine.`
/** Leaves room for the consecutive seeds of a stage. */
const parseFirstSeed = parseSeedUpTo('--seed', 2 ** 52 + 2 ** 32)

function withStageOptions(command: Command): Command {
  return command
    .option(
      '--stage <names>',
      'Run only these stages of the lab, separated by commas (see petrel lab list)',
      parseNames('--stage'),
    )
    .addOption(
      new Option('--timeout <time>', 'Time limit for each stage')
        .argParser(parseDuration('--timeout', HOUR_MS))
        .default(120_000, '2m'),
    )
    .addHelpText('after', NOT_A_SANDBOX)
}

export function addLab(program: Command): void {
  const lab = program
    .command('lab')
    .description('Start, test or grade a programming assignment')
    .addHelpText('after', examples('lab start raft', 'lab test raft', 'lab grade raft submissions --format csv'))
  lab
    .command('list', { isDefault: true })
    .description('List the labs and their stages')
    .action(async () => end((await import('./start.ts')).listLabs()))
  lab
    .command('start')
    .description('Copy the instructions and starter code of a lab into a folder')
    .argument('<lab>', LAB)
    .argument('[folder]', 'Folder to copy the lab into (default: the lab name plus -lab, e.g. raft-lab)')
    .action(async (name, folder) => end((await import('./start.ts')).startLab(name, folder)))
  withStageOptions(lab.command('test'))
    .description('Score one solution and explain its first failure')
    .argument('<lab>', LAB)
    .argument('[folder]', 'Folder of the solution', '.')
    .option('--seed <seed>', 'Random seed of the first run in each stage', parseFirstSeed, 1)
    .option('--no-shrink', 'Report the failure as found, without reducing it to fewer faults and operations')
    .addOption(jsonOption())
    .action(async (name, folder, options) => end((await import('./grade.ts')).testLab(name, folder, options)))
  withStageOptions(lab.command('grade'))
    .description('Score a folder of submissions and write JSON or CSV')
    .argument('<lab>', LAB)
    .argument('<folder>', 'Folder with one subfolder per submission')
    .option(
      '--seed <seed>',
      'Random seed of the first run in each stage; keep it secret from students (default: random, recorded in the output)',
      parseFirstSeed,
    )
    .addOption(
      new Option('--format <name>', 'Output format (default: csv for a .csv file, else json)').choices(['json', 'csv']),
    )
    .addOption(jsonOption().conflicts('format').implies({ format: 'json' }))
    .option('--output-file <file>', 'Write the grades to a file')
    .option('--jobs <count>', 'Submissions to grade at once (default: one per CPU core)', parseCount('--jobs', 1, 256))
    .action(async (name, folder, options) => end((await import('./grade.ts')).gradeLab(name, folder, options)))
}

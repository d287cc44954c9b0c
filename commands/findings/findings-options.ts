import { type Command, Option } from 'commander'
import { examples, jsonOption } from '../shared-options.ts'

export interface FindingsOptions {
  readonly reporter?: 'terminal' | 'json' | 'junit' | 'sarif' | 'github'
  readonly json?: boolean
  readonly outputFile?: string
}

export interface AcceptOptions {
  readonly only?: readonly string[]
  readonly all?: boolean
  readonly json?: boolean
}

const FOLDER = 'Folder of the reports (default: PETREL_REPORT_DIR, or petrel-reports)'

export function addFindings(program: Command): Command {
  return program
    .command('findings')
    .description('Print the latest findings again, or export them for CI')
    .addHelpText(
      'after',
      examples('findings', 'findings --reporter sarif --output-file petrel.sarif', 'findings --reporter github'),
    )
    .argument('[folder]', FOLDER)
    .addOption(
      new Option('--reporter <form>', 'Report format')
        .choices(['terminal', 'json', 'junit', 'sarif', 'github'])
        .conflicts('json'),
    )
    .option('--output-file <file>', 'Write the report to a file and print a summary')
    .addOption(jsonOption())
}

export function addAccept(program: Command): Command {
  return program
    .command('accept')
    .description("Accept the last command's failures into a baseline, so that only new ones fail")
    .addHelpText('after', examples('accept', 'accept --only 3fa2b1c0', 'accept --all'))
    .argument('[folder]', FOLDER)
    .option(
      '--only <text...>',
      'Accept only the scenarios or checks with this name, and the entries that have this text',
    )
    .option('--all', 'Also take the saved failures of earlier commands')
    .addOption(jsonOption())
}

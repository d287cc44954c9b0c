import { type Command, Option } from 'commander'
import { examples, jsonOption } from '../shared-options.ts'

export interface FindingsOptions {
  readonly reporter?: 'terminal' | 'json' | 'junit' | 'sarif' | 'github'
  readonly json?: boolean
  readonly outputFile?: string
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
    .description('Accept the latest findings into a baseline, so that only new ones fail')
    .addHelpText('after', examples('accept'))
    .argument('[folder]', FOLDER)
    .addOption(jsonOption())
}

import type { Command } from 'commander'
import { examples } from '../shared-options.ts'

export interface RecordOptions {
  readonly from?: string
  readonly host?: string
  readonly output: string
  readonly name?: string
  readonly database?: readonly string[]
  readonly allowRemoteDatabase?: boolean
  readonly fixtures: boolean
  readonly trpcPath?: string
  readonly service?: string
  readonly check?: boolean
  readonly keep?: readonly string[]
  readonly mask?: readonly string[]
}

function collect(value: string, earlier: readonly string[] = []): string[] {
  return [...earlier, value]
}

export function addRecord(program: Command): Command {
  return program
    .command('record')
    .description('Record the HTTP requests of your tests or a browser as journeys')
    .addHelpText('after', examples('record -- npm test', 'record -- node server.js', 'record --from session.har'))
    .argument('[command...]', 'Command to run, after --. Every request that its Node.js processes serve is recorded')
    .option('--from <file>', 'Import a HAR file instead of running a command')
    .option('--host <host>', 'Host of the API in the HAR file, e.g. localhost:3000 (default: detected)')
    .option('--output <folder>', 'Folder of the journey files', 'journeys')
    .option(
      '--name <name>',
      'Name of the recording, whose earlier files are replaced (default: from the command or file)',
    )
    .option(
      '--database <url>',
      'Database to read fixtures from, once for each kind (default: those that the command connects to)',
      collect,
    )
    .option('--allow-remote-database', 'Also read a database that is not on a loopback address')
    .option('--trpc-path <path>', 'Path at which the server has its tRPC router (default: detected)')
    .option('--service <file>', 'File that starts the service, for the check that is written (default: detected)')
    .option('--no-check', 'Do not write a check, or update its schema')
    .option('--no-fixtures', 'Do not read any database')
    .option(
      '--keep <field>',
      'Field, column or variable whose values stay in the files, e.g. users.api_key (repeatable)',
      collect,
    )
    .option(
      '--mask <field>',
      'Field, column or variable whose values are replaced, e.g. body.email (repeatable)',
      collect,
    )
}

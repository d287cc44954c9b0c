import { type Command, Option } from 'commander'
import { jsonOption, examples } from './shared-options.ts'

export function addInit(program: Command): Command {
  return program
    .command('init')
    .description('Add a test for your service, or an example scenario')
    .addHelpText('after', examples('init --service', 'init --service src/server.ts', 'init packages/server'))
    .argument('[folder]', 'Project folder', '.')
    .option('--service [file]', 'Write a test for the service that this file starts (default: detected)')
    .addOption(new Option('--dev-container', 'Write a Linux container for database tests').conflicts('service'))
    .addOption(jsonOption())
}

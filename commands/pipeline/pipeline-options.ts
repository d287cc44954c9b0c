import type { Command } from 'commander'
import { parseCount, parseSeed } from '../../runner/terminal/arguments.ts'
import { pipelines } from '../../systems/pipelines.ts'
import { decidingOptions, flagOption } from '../pipeline-flags.ts'
import { datesOption, decimalsOption, end, examples, jsonOption } from '../shared-options.ts'

export function addCompute(program: Command): void {
  const compute = program
    .command('compute')
    .description('Compute reference results for a pipeline in one process')
    .addHelpText('after', examples('compute coffee-shop --data sales --results expected'))
  for (const pipeline of pipelines) {
    const { name, about, top, flags = [] } = pipeline
    const command = compute
      .command(name)
      .description(about)
      .requiredOption('--data <folder>', 'Folder with the input CSV files')
      .requiredOption('--results <folder>', 'Folder to write the results to')
    if (top !== undefined) command.option('--top <count>', top, parseCount('--top', 1, 1e6))
    for (const flag of flags) command.addOption(flagOption(flag))
    for (const setting of pipeline.settings ?? []) command.option(setting.flags, setting.about)
    for (const option of decidingOptions()) command.addOption(option)
    command
      .addOption(decimalsOption())
      .addOption(datesOption())
      .addOption(jsonOption())
      .action(async (options) => end((await import('./compute.ts')).computeCommand(pipeline, options)))
  }
}

export function addData(program: Command): void {
  const data = program
    .command('data')
    .description('Generate synthetic input data for a pipeline')
    .addHelpText('after', examples('data coffee-shop --out sales --transactions 50000'))
  for (const pipeline of pipelines) {
    const { about, size } = pipeline.data
    data
      .command(pipeline.name)
      .description(about)
      .requiredOption('--out <folder>', 'Output folder; must be new or empty')
      .option(`--${size.option} <count>`, size.about, parseCount(`--${size.option}`, 1, 1e9), size.default)
      .option('--seed <seed>', 'Random seed: 42, 0x5eed1f or a git hash', parseSeed, 1)
      .addOption(jsonOption())
      .action(async (options) => end((await import('./data.ts')).dataCommand(pipeline, options)))
  }
}

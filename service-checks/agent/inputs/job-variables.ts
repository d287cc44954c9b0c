/**
 * The variables that shells, package managers and CI services set for each job. Runners and libraries copy the whole
 * environment, so these count as inputs only if the project's own code names them.
 */
const PATTERNS = [
  'GITHUB_(?:ACTION|ACTOR|ARTIFACTS|BASE|ENV|EVENT|HEAD|JOB|OUTPUT|PATH|REF|RUN|SHA|STATE|STEP|TOKEN|TRIGGERING|WORK)\\w*',
  '(?:RUNNER|ACTIONS|CI|GITLAB_USER|CIRCLE|BUILDKITE|BUILD|JENKINS|AGENT|BITBUCKET|TURBO|NX|PETREL)_\\w+',
  '(?:npm|pnpm|PNPM|BERRY|SSH|XDG|VSCODE|TERM|SYSTEMD)_\\w+',
  'HOSTNAME|PWD|OLDPWD|INIT_CWD|SHLVL|TMPDIR|INVOCATION_ID|JOURNAL_STREAM|ImageVersion',
]
const MENTION = new RegExp(`\\b(?:${PATTERNS.join('|')})\\b`, 'g')
const NAME = new RegExp(`^(?:${PATTERNS.join('|')})$`)
/**
 * The variables that never count as inputs. Petrel changes PATH in each run, and runners number their workers in the
 * order of their start.
 */
const NEVER_COUNTED = /^(?:_|PATH|(?:JEST|VITEST|MOCHA|NODE_TEST|TINYPOOL)_(?:WORKER|POOL)_ID)$/

export function findJobVariables(source: string): readonly string[] {
  return [...new Set(source.match(MENTION))]
}

export function countsAsInput(name: string, mentioned: ReadonlySet<string>): boolean {
  if (NEVER_COUNTED.test(name)) return false
  return mentioned.has(name) || !NAME.test(name)
}

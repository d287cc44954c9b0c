/** What the code in one of Petrel's top-level folders is used for. */
interface FolderTraits {
  /** Whether the folder affects the outcome of a run, so that the code hash covers it. A list names the subfolders that do. */
  readonly decidesRuns: boolean | readonly string[]
  /** It calls simulated programs or is called by them, so their stack traces leave out its frames. */
  readonly hostsPrograms: boolean
  /** The build merges its modules into chunks. */
  readonly isBundled: boolean
}

/** Every folder of source code that is built into the package. The build script reads this too, so it has no imports. */
export const OWN_FOLDERS: Readonly<Record<string, FolderTraits>> = {
  api: { decidesRuns: false, hostsPrograms: false, isBundled: true },
  'async-nodes': { decidesRuns: true, hostsPrograms: true, isBundled: true },
  bench: { decidesRuns: false, hostsPrograms: false, isBundled: false },
  checks: { decidesRuns: true, hostsPrograms: false, isBundled: true },
  commands: { decidesRuns: false, hostsPrograms: false, isBundled: false },
  explore: { decidesRuns: true, hostsPrograms: true, isBundled: true },
  nodejs: { decidesRuns: true, hostsPrograms: true, isBundled: true },
  nodes: { decidesRuns: true, hostsPrograms: false, isBundled: true },
  reports: { decidesRuns: false, hostsPrograms: false, isBundled: true },
  runner: { decidesRuns: false, hostsPrograms: true, isBundled: false },
  runtime: { decidesRuns: false, hostsPrograms: false, isBundled: false },
  scenarios: { decidesRuns: true, hostsPrograms: false, isBundled: true },
  'service-checks': {
    decidesRuns: ['journeys', 'results', 'script', 'search', 'simulated'],
    hostsPrograms: true,
    isBundled: true,
  },
  sim: { decidesRuns: true, hostsPrograms: true, isBundled: true },
  stores: { decidesRuns: true, hostsPrograms: true, isBundled: true },
  systems: { decidesRuns: false, hostsPrograms: false, isBundled: false },
}

/** The traits of the folder that has a file, or undefined outside these folders. `path` is relative to Petrel's root. */
export function ownFolderOf(path: string): FolderTraits | undefined {
  const folder = /^([^\\/]+)[\\/]/.exec(path)?.[1]
  return folder !== undefined && Object.hasOwn(OWN_FOLDERS, folder) ? OWN_FOLDERS[folder] : undefined
}

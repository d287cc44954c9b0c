const names = (list: string): RegExp => new RegExp(`^(?:${list.trim().split(/\s+/).join('|')})$`)

/** By page of the reference: the exports that a typical test or deployment needs. The others are listed as advanced. */
export const EVERYDAY: Readonly<Record<string, RegExp>> = {
  'petrel.md': names(`
    Machine ClientMachine Context ClientContext Disk DiskError Random NodeId Millis PlainData invariant protocol Protocol
    encodePlain decodePlain openJournal appendRecord syncJournal readAtomically writeAtomically
    defineConfig defineScenario ScenarioDefinition ServerSetup ClientSetup FaultMenu Settings
    nodeProgram NodeProgramOptions nodeClient NodeClientOptions workloadClient WorkloadClientOptions
    always sometimes eventually afterwards inHistory ClusterView NodeView linearizable casRegister dictionary kv`),
  'petrel-checks.md': names(`
    check checkTransactions recordHistory readHistory History Operation Model Verdict
    linearizable sequential causal sessions isolated bank convergence counterBounds exactlyOnce monotonic mutex setFull
    totalQueue uniqueIds register casRegister multiRegister counter dictionary kv lock queue set stack`),
  'petrel-runtime.md': names(
    'hostMachine HostOptions HostedMachine jsonLog mutualTls recordTo replayRecording serveStatus stopOnSignals',
  ),
  // Everything except what a custom service provider needs.
  'petrel-testing.md': /^(?!ServiceProvider$|QueryContext$|RequestLabel$|Step(?:Reader|Request|Response)$|Store)/,
}

/** Checks histories of transactions against isolation levels. */
export { checkTransactions, isolated } from './check-transactions.ts'
export type { Anomaly, TransactionOptions, TransactionVerdict } from './check-transactions.ts'
export type { AnomalyName } from './levels/anomalies.ts'
export type { IsolationLevel } from './levels/levels.ts'
export type { RegisterAssumptions } from './registers/register-versions.ts'
export type { MicroOperation, Transaction, TransactionHistory, Workload } from './history/transaction.ts'

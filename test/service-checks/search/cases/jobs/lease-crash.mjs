// Like lease.mjs, but the worker crashes if it cannot complete a job, which is then delivered again.
import lease from './lease.mjs'

const orCrash = (reason) => void Promise.reject(reason)

export default {
  ...lease,
  worker: (helpers) =>
    lease.worker({
      ...helpers,
      q: (sql, ...values) => {
        const result = helpers.q(sql, ...values)
        return sql.startsWith("UPDATE jobs SET state = 'completed'") ? result.catch(orCrash) : result
      },
    }),
}

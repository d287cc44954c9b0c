# checkOperations still finds the known bugs of better-auth and Vendure
databases
project examples/known-bugs/applications --ignore-scripts || return 0
step 'application bugs are found' 3600 node find.mjs || true

# checkOperations still finds the known bugs of better-auth and Vendure
local PATH=$PATH
databases
project examples/known-bugs/applications 24 --ignore-scripts || return 0
step 'application bugs are found' 3600 node find.mjs || true

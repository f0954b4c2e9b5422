// Includes the definitions of all syntax tree nodes. See node.h for the conventions they share.
#pragma once

#include "core/sql/ast/admin.h"
#include "core/sql/ast/ddl.h"
#include "core/sql/ast/expression.h"
#include "core/sql/ast/program.h"
#include "core/sql/ast/reference_system.h"
#include "core/sql/ast/select.h"
#include "core/sql/ast/statement.h"
#include "core/sql/ast/tablespace.h"
#include "core/sql/ast/trigger.h"

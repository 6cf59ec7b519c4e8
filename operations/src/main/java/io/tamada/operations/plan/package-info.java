/// What an operation would cost, for a program that shows it before it asks for a confirmation.
@NullMarked
package io.tamada.operations.plan;

import org.jspecify.annotations.NullMarked;

/// What an operation would cost, for a program that shows it before it asks for a confirmation.
@NullMarked
package io.tamada.dcs.plan;

import org.jspecify.annotations.NullMarked;

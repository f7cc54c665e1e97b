# The chart that includes these templates has the values.
